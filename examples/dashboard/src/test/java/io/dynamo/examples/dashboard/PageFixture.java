package io.dynamo.examples.dashboard;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import io.dynamo.api.DynamoConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Shares one browser among all tests of a JVM, and a dashboard of five nodes among the tests of a class. */
abstract class PageFixture {

    static TestBrowser browser;
    static DashboardServer server;

    /** The errors in the pages of a test. */
    final List<String> faults = new ArrayList<>();

    @BeforeAll
    static void openBrowser() {
        if (browser == null) {
            browser = TestBrowser.launch();
            Runtime.getRuntime().addShutdownHook(new Thread(browser::close));
        }
        server = DashboardServer.start(InProcessCluster.open(5, "memory", DynamoConfig.empty()), 0);
    }

    @AfterEach
    void reset() {
        new ApiClient(server.port()).reset();
    }

    @AfterAll
    static void close() {

        if (server != null) {
            server.close();
        }
    }

    Page open(BrowserContext context) {
        return open(context, server);
    }

    Page open(BrowserContext context, DashboardServer server) {
        // Unlike the first screen, a link to a story starts no background writes.
        return TestBrowser.open(context, server.port(), "/#story=failure", faults);
    }
}
