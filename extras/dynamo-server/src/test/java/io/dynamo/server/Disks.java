package io.dynamo.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Mounts ext4 file systems on images, and cuts their power. Needs root and {@code xfs_io}. */
final class Disks implements AutoCloseable {

    private final Shell shell;
    private final List<Path> mounted = new ArrayList<>();

    Disks(Path directory) {
        shell = new Shell(directory);
        shell.assume("xfs_io -V");
    }

    /** Mounts an empty file system on a new directory. */
    void mount(Path disk) {
        shell.assume("mkdir '%1$s'; mkfs.ext4 -q '%1$s.img' 1G; mount -o loop '%1$s.img' '%1$s'".formatted(disk));
        mounted.add(disk);
    }

    /**
     * Drops whatever has not reached the images: the file systems stop without writing their cache or journal, and are
     * mounted again. No process may have a file open.
     */
    void cutPower() {
        mounted.forEach(disk -> shell.run("xfs_io -x -c shutdown '%s'".formatted(disk)));
        // Mounts a copy of the image. If another test has created a mount namespace meanwhile, the stopped file system
        // stays alive there, and mounting the same image would return it.
        mounted.forEach(disk -> shell.run(
                "umount '%1$s'; cp '%1$s.img' '%1$s.copy'; mv '%1$s.copy' '%1$s.img'; mount -o loop '%1$s.img' '%1$s'"
                        .formatted(disk)));
    }

    @Override
    public void close() {
        mounted.forEach(disk -> shell.run("umount '%s'".formatted(disk)));
    }
}
