package io.dynamo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

class LaunchTest {
    @ParameterizedTest
    @CsvSource({
        "target/shop.jar, target/shop.jar, true",
        "shop.war, shop.war, true",
        "BOOT-INF/classes, BOOT-INF/classes/Shop.class, true",
        "webapps/shop/WEB-INF/classes, webapps/shop/WEB-INF/classes/Shop.class, true",
        "app/classes, app/classes/Shop.class, true",
        "srv/classes, srv/jib-classpath-file, true",
        "unpacked, unpacked/META-INF/MANIFEST.MF, true",
        "my app/target/classes, my app/target/classes/META-INF/MANIFEST.MF, false",
        "app/build/classes/kotlin/main, app/build/classes/kotlin/main/Shop.class, false",
        "out/production/shop, out/production/shop/Shop.class, false",
        "target/scala-3.7.1/classes, target/scala-3.7.1/classes/Shop.class, false",
        "shop/bin, shop/.classpath, false",
        "srv/shop/bin, srv/shop/bin/Shop.class, true",
        "srv/shop/classes, srv/shop/classes/Shop.class, true",
        "Shop.java, Shop.java, false"
    })
    void location_isPackaged_unlessABuildToolWroteIt(String location, String file, boolean expected, @TempDir Path root)
            throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.createFile(root.resolve(file));
        if (!location.equals(file)) {
            Files.createDirectories(root.resolve(location));
        }

        assertThat(Launch.isPackaged(root.resolve(location).toUri().toURL())).isEqualTo(expected);
    }

    @Test
    void location_insideAnExecutableJar_isPackaged() throws IOException {
        assertThat(Launch.isPackaged(
                        URI.create("jar:file:/shop.jar!/BOOT-INF/classes!/").toURL()))
                .isTrue();
    }

    @Test
    void test_onABuildServerInKubernetes_isNotDeployed_onAnyThread() {
        ConfigurableEnvironment kubernetes = new AbstractEnvironment() {};
        kubernetes
                .getPropertySources()
                .addLast(new MapPropertySource("pod", Map.of("spring.main.cloud-platform", "kubernetes")));

        assertThat(Launch.isDeployed(kubernetes)).isFalse();
        assertThat(CompletableFuture.supplyAsync(() -> Launch.isDeployed(kubernetes), task -> new Thread(task).start())
                        .join())
                .isFalse();
    }
}
