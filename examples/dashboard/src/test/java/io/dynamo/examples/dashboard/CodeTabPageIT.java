package io.dynamo.examples.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.dynamo.testsupport.ChildProcess.MAX_WAIT;
import static io.dynamo.testsupport.ChildProcess.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.StoreQuorum;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each kind of Java line of the Code tab in another cluster, and compares the effect with the demo's. */
@Tag("nightly")
class CodeTabPageIT extends PageFixture {

    /** A string constant in Java has at most 65,535 bytes. */
    private static final String LONG_VALUE = '"' + "a€😀".repeat(20_000) + '"';

    private final ApiClient api = new ApiClient(server.port());

    @Test
    void java_ofEachKindOfAction_hasTheSameEffectInALocalCluster(@TempDir Path directory) throws Exception {
        List<String> lines;
        try (BrowserContext context = browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE)) {
            Page page = open(context);
            writeAndRead(page);
            writeWithoutAContext(page);
            changeTheCluster(page);
            removeWhileANodeIsKilled(page);
            page.click("#tab-code");
            lines = page.locator(".code li span:text-is('Java') + code").allTextContents();
            Screenshots.screenshot(page, "code", "wide");
            page.setViewportSize(375, 800);
            page.locator("#panel").scrollIntoViewIfNeeded();
            Screenshots.screenshot(page, "code", "phone");
        }
        String program = String.join("\n", lines);

        try (LocalCluster cluster = DynamoNode.local(5, DynamoConfig.empty().with("quorum.pr", 0))) {
            run(program, cluster, directory);

            Store<String> store = store(cluster.node("a"));
            assertThat(store.get("forked").siblings()).as(program).containsExactlyInAnyOrder("2", "3");
            assertThat(store.get("merged").siblings()).as(program).containsExactly("3");
            assertThat(store.get("deleted").siblings()).as(program).isEmpty();
            assertThat(store.get("cleared").siblings()).as(program).isEmpty();
            assertThat(store.get("long").siblings()).containsExactly(LONG_VALUE);
            assertThat(store.get("foreign").siblings()).as(program).containsExactly("3");
            assertThat(store.get("outage").siblings()).as(program).containsExactly("2");
            runTheBlockingRemoval(lines, cluster, directory);
            assertThat(cluster.node("a").admin().members().members())
                    .extracting(Member::id)
                    .containsExactly("a", "c", "d", "e", "f");
            assertThat(cluster.nodes()).extracting(DynamoNode::id).containsExactly("a", "c", "d", "e", "f");
            assertThat(store.get("outage").siblings()).as(program).containsExactly("2");
            assertThat(cluster.node("a").admin().members().quorum("data")).isEqualTo(new StoreQuorum("data", 4, 3, 3));
        }
        assertThat(program).contains(".siblings();", ".compareNow(", "cluster.kill(", "cluster.node(\"c\").store(");
        assertThat(program).contains("no line wrote v1", "// This call failed");
        assertThat(faults).allMatch(fault -> fault.contains("status of 400"));
    }

    private static void writeAndRead(Page page) {
        for (String key : List.of("forked", "merged")) {
            put(page, key, 1);
            put(page, key, 2);
            page.click(".version >> text=v1");
            put(page, key, 3);
        }
        page.click("#merge");
        assertThat(page.locator(".version.live")).hasText(new String[] {"v4"});
        page.click("#get");
        assertThat(page.locator("#said h2")).hasText("The read found v4");
        put(page, "deleted", 1);
        choose(page, "C", "Send my requests here");
        page.click("#delete");
        assertThat(page.locator("#said h2")).containsText("The tombstone v2");
        choose(page, "C", "Send requests to any node");
    }

    /** No line of the program has written the first versions of this key. */
    private void writeWithoutAContext(Page page) {
        String first = api.put("/api/data/foreign", "1").text("/context");
        api.put("/api/data/foreign?context=" + first, "2");
        page.fill("#key", "foreign");
        page.press("#key", "Tab");
        page.click(".version >> text=v1");
        put(page, "foreign", 3);
        put(page, "cleared", 1);
        page.click("#delete");
        assertThat(page.locator("#said h2")).containsText("The tombstone v2");
        page.fill("#key", "long");
        page.fill("#value", LONG_VALUE);
        page.click("#put");
        assertThat(page.locator("#said h2")).containsText("v1 is stored");

        page.fill("#key", "k".repeat(1_025));
        page.waitForResponse(response -> response.request().method().equals("PUT"), () -> page.click("#put"));
    }

    private void changeTheCluster(Page page) {
        Locator health = page.locator("#health");
        page.getByLabel("Kill A").click();
        assertThat(health).containsText("A is down");
        put(page, "outage", 1);
        page.getByLabel("Restart A").click();
        assertThat(health).hasText("All 5 nodes are up");
        put(page, "outage", 2);
        page.getByLabel("Kill D").click();
        page.waitForResponse(
                response -> response.status() == 202,
                () -> page.getByLabel("More replicas of each key").click());
        page.click("#heal");
        assertThat(page.locator("[data-name=n] output:not(.pending)")).hasText("4");
        assertThat(health).hasText("All 5 nodes are up");
        page.click("#tab-trees");
        page.waitForResponse("**/api/merkle/compare", () -> page.click("#compare"));
        page.click("#add");
        assertThat(health).hasText("All 6 nodes are up");
        choose(page, "B", "Remove from the cluster");
        api.awaitNodes("A", "C", "D", "E", "F");
        page.waitForResponse(
                "**/api/cluster/config",
                () -> page.getByLabel("More acknowledgements a write waits for").click());
        assertThat(page.locator("[data-name=w] output:not(.pending)")).hasText("3");
        page.click("#tab-gossip");
        page.click("#rumour");
        assertThat(page.locator("#said h2")).containsText("learned of the change");
    }

    /** Removes a killed node, and then a running one while another is killed. */
    private void removeWhileANodeIsKilled(Page page) {
        Locator health = page.locator("#health");
        page.click("#add");
        api.awaitNodes("A", "C", "D", "E", "F", "G");
        page.getByLabel("Kill G").click();
        assertThat(health).containsText("G is down");
        choose(page, "G", "Remove from the cluster");
        assertThat(health).hasText("All 5 nodes are up");

        page.click("#add");
        api.awaitNodes("A", "C", "D", "E", "F", "H");
        page.getByLabel("Kill E").click();
        assertThat(health).containsText("E is down");
        page.waitForResponse(response -> response.status() == 202, () -> choose(page, "H", "Remove from the cluster"));
        page.getByLabel("Restart E").click();
        api.awaitNodes("A", "C", "D", "E", "F");
    }

    /** Runs the removal that the tab shows as a comment, and checks that it does what the comment says. */
    private static void runTheBlockingRemoval(List<String> lines, LocalCluster cluster, Path directory) {
        String removal = "cluster.remove(\"h\");";
        assertThat(lines).contains("// This call blocks until the killed nodes are back: " + removal);
        cluster.kill("e");
        FutureTask<Boolean> call = new FutureTask<>(() -> {
            run(removal, cluster, directory);
            return true;
        });
        Thread.ofVirtual().start(call);
        patiently("the start of the removal")
                .until(() ->
                        cluster.node("a").admin().members().members().stream().anyMatch(Member::isLeaving));
        patiently("a call that blocks").during(Duration.ofSeconds(3)).until(() -> !call.isDone());
        cluster.restart("e");
        assertThat(call).succeedsWithin(MAX_WAIT);
    }

    private static void run(String program, LocalCluster cluster, Path directory)
            throws IOException, ReflectiveOperationException {
        Path source = Files.writeString(directory.resolve("Actions.java"), """
                import io.dynamo.api.*;
                import io.dynamo.api.admin.*;
                import io.dynamo.api.inspect.*;
                public class Actions {
                    public static void run(LocalCluster cluster, DynamoNode node, Store<String> store) {
                %s
                    }
                }""".formatted(program));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .as(program)
                .isZero();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            loader.loadClass("Actions")
                    .getMethod("run", LocalCluster.class, DynamoNode.class, Store.class)
                    .invoke(null, cluster, cluster.node("a"), store(cluster.node("a")));
        }
    }

    private static Store<String> store(DynamoNode node) {
        return node.store("data", Codec.utf8(), Reconciler.siblings());
    }

    private static void choose(Page page, String node, String item) {
        page.click(".disc >> text=" + node);
        page.click("#menu >> text=" + item);
    }

    /** Writes a version whose value is its number. */
    private static void put(Page page, String key, int version) {
        page.fill("#key", key);
        page.fill("#value", Integer.toString(version));
        page.click("#put");
        assertThat(page.locator("#said h2")).containsText("v" + version + " is stored");
    }
}
