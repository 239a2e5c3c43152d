package io.dynamo.tests.planted;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.dynamo.tests.sim.AllProfiles;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.engine.JupiterTestEngine;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/** Runs scripted tests and simulations on a patched copy of the product. Thread-safe. */
final class PatchedProduct {

    // The listeners and settings of the surrounding build must not see tests that are meant to fail.
    private static final LauncherConfig JUPITER_ALONE = LauncherConfig.builder()
            .enableTestEngineAutoRegistration(false)
            .enableTestExecutionListenerAutoRegistration(false)
            .enableLauncherSessionListenerAutoRegistration(false)
            .addTestEngines(new JupiterTestEngine())
            .build();

    private final ClassLoader loader;

    /** Patches and compiles; fails if a patch does not fit or the result does not compile. */
    PatchedProduct(List<Patch> patches) {
        loader = new PatchedClassLoader(InMemoryCompiler.compile(Patch.applyAll(patches)));
    }

    /** Runs a test and returns its failures: several if it is parameterized, none if it passes. */
    List<Throwable> run(ScriptedTest test) {
        Method method = test.in(loader);
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create(JUPITER_ALONE)
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectMethod(method.getDeclaringClass(), method))
                                .enableImplicitConfigurationParameters(false)
                                .build(),
                        results);
        return results.getSummary().getFailures().stream()
                .map(Failure::getException)
                .toList();
    }

    /** Simulates one seed and returns the violations. */
    List<String> simulate(long seed, String profile) {
        try {
            Object report = loader.loadClass(AllProfiles.class.getName())
                    .getMethod("run", long.class, String.class)
                    .invoke(null, seed, profile);
            List<?> violations =
                    (List<?>) report.getClass().getMethod("violations").invoke(report);
            return violations.stream().map(String.class::cast).toList();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("seed " + seed + " of " + profile + " cannot be simulated", e);
        }
    }
}
