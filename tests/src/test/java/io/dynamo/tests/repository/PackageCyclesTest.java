package io.dynamo.tests.repository;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks the library modules for package cycles. */
@AnalyzeClasses(
        packages = "io.dynamo",
        importOptions = {ImportOption.DoNotIncludeTests.class, PackageCyclesTest.HandWritten.class})
@ArchTag("deep")
class PackageCyclesTest {

    /** Generated code depends on none of ours, and importing it would take most of the time. */
    static final class HandWritten implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.asURI().toString().matches(".*/proto/[^/]+[.]class");
        }
    }

    @ArchTest
    static final ArchRule packagesOfAllModules_haveNoCycles = slices().matching("io.dynamo.(**)")
            .should()
            .beFreeOfCycles()
            .because("a cycle makes two packages one: move the shared part into the lower of the two, or behind an"
                    + " interface there");
}
