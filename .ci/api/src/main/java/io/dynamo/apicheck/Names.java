package io.dynamo.apicheck;

import io.dynamo.server.Main;
import io.dynamo.spi.SettingDeclaration;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;

/** Lists the settings, commands and options of the build on the class path. */
final class Names {
    private Names() {}

    /** Returns names such as {@code quorum.n}, {@code dynamo scan} and {@code dynamo scan --keys}. */
    static Set<String> all() throws ReflectiveOperationException {
        Set<String> names = new TreeSet<>();
        // The Spring starter declares its settings here too. Advanced settings may change in any release.
        SettingDeclaration.builtIn().stream()
                .map(SettingDeclaration::name)
                .filter(name -> !name.startsWith("advanced."))
                .forEach(names::add);

        Method parser =
                Main.class.getDeclaredMethod("commandLine", InputStream.class, OutputStream.class, String[].class);
        parser.setAccessible(true);
        Object dynamo =
                parser.invoke(null, InputStream.nullInputStream(), OutputStream.nullOutputStream(), new String[0]);
        addCommand("dynamo", (CommandLine) dynamo, names);
        return names;
    }

    private static void addCommand(String name, CommandLine command, Set<String> names) {
        names.add(name);
        command.getCommandSpec().optionsMap().keySet().forEach(option -> names.add(name + " " + option));
        command.getSubcommands().forEach((word, subcommand) -> addCommand(name + " " + word, subcommand, names));
    }
}
