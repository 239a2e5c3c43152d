package io.dynamo.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/** Runs single tests of a contract that are expected to fail. */
final class ContractRuns {

    private ContractRuns() {}

    /** Asserts that the one test whose name has the given prefix fails, and is not merely skipped. */
    static void assertFails(Object contract, String prefix) {
        List<Method> tests = methods(contract, Test.class).stream()
                .filter(test -> test.getName().startsWith(prefix))
                .toList();
        assertThat(tests).as(prefix).hasSize(1);

        invoke(contract, methods(contract, BeforeEach.class));
        Throwable failure = catchThrowable(() -> invoke(contract, tests));
        catchThrowable(() -> invoke(contract, methods(contract, AfterEach.class))); // closing may be what is broken

        assertThat(failure).as("the failure of %s", prefix).isNotNull().isNotInstanceOf(TestAbortedException.class);
    }

    private static List<Method> methods(Object contract, Class<? extends Annotation> annotation) {
        return AnnotationSupport.findAnnotatedMethods(contract.getClass(), annotation, HierarchyTraversalMode.TOP_DOWN);
    }

    private static void invoke(Object contract, List<Method> methods) {
        methods.forEach(method -> ReflectionSupport.invokeMethod(method, contract));
    }
}
