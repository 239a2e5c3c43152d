package io.dynamo.core;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.codeUnits;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the allowed dependencies between packages. */
@AnalyzeClasses(
        packages = "io.dynamo",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.HandWritten.class})
class ArchitectureTest {
    private static final String GENERATED = "io.dynamo.core.codec.proto..";
    private static final String[] SHARED = {
        "io.dynamo.api..", "io.dynamo.proto..", "io.dynamo.spi..", "org.jspecify.annotations.."
    };

    private static final Pattern EXPORTED = Pattern.compile("io\\.dynamo\\.(api|spi)(\\..*)?");
    private static final Set<String> JAVA_BASE = Object.class.getModule().getPackages();

    /** Generated code depends on none of ours, and importing it would take most of the time. */
    static final class HandWritten implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.asURI().toString().matches(".*/proto/[^/]+[.]class");
        }
    }

    @ArchTest
    static final ArchRule packages_haveNoCycles = slices().matching("io.dynamo.(**)")
            .should()
            .beFreeOfCycles()
            .because("a cycle makes two packages one: move the shared part into the lower of the two, or behind an"
                    + " interface there");

    @ArchTest
    static final ArchRule versioning_seesOnlyApiAndJavaBase = leaf("io.dynamo.core.versioning..");

    @ArchTest
    static final ArchRule ring_seesOnlyApiAndJavaBase = leaf("io.dynamo.core.ring..");

    @ArchTest
    static final ArchRule merkle_seesOnlyVersioning = leaf("io.dynamo.core.merkle..", "io.dynamo.core.versioning..");

    @ArchTest
    static final ArchRule api_seesOnlyItselfJavaBaseAndConfig =
            leaf("io.dynamo.api..", "io.dynamo.spi..", "com.typesafe.config");

    @ArchTest
    static final ArchRule api_usesConfigOnlyForUnits = noClasses()
            .that()
            .resideInAnyPackage("io.dynamo.api..", "io.dynamo.spi..")
            .and()
            .doNotHaveSimpleName("ConfigUnits")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.typesafe..");

    @ArchTest
    static final ArchRule protobuf_isSeenByCodecAndAdministrationOnly = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.dynamo.core.codec..", "io.dynamo.proto..", "..core.admin..", "..internal.admin..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.google.protobuf..", GENERATED)
            .because("the codec must stay replaceable: take the message records of io.dynamo.core.wire instead");

    @ArchTest
    static final ArchRule core_isFreeOfPlugins = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "org.rocksdb..", "io.dynamo.storage..", "io.dynamo.transport..")
            .because("plug-ins are found by ServiceLoader: take the SPI of io.dynamo.spi instead");

    @ArchTest
    static final ArchRule staticFields_holdNoState = noFields()
            .that()
            .areStatic()
            .and()
            .areDeclaredInClassesThat(are(not(switchMap())))
            .should()
            .haveRawType(describe(
                    "a holder of state",
                    type -> type.getPackageName().equals("java.util.concurrent.atomic")
                            || type.getName().startsWith("java.util.concurrent.Concurrent")
                            || type.getName().equals("java.util.concurrent.CompletableFuture")
                            || type.isAssignableTo(InheritableThreadLocal.class)
                            || type.isAssignableTo(ThreadLocal.class)))
            .allowEmptyShould(true)
            .because("several nodes live in one JVM: keep state in an object of the node, not in a static");

    @ArchTest
    static final ArchRule messages_areRecords = classes()
            .that(are(message()))
            .and()
            .areNotInterfaces()
            .should()
            .beRecords()
            .allowEmptyShould(true)
            .because("a message is an immutable record, validated in its compact constructor");

    @ArchTest
    static final ArchRule exportedSignatures_useExportedTypes = codeUnits()
            .that()
            .areDeclaredInClassesThat(are(exported().and(not(switchMap()))))
            .and(are(visible()))
            .should(new UseExportedTypes())
            .because("a caller must be able to name what it gets: make the type public in api or spi, or the method"
                    + " package-private");

    private static ArchRule leaf(String... packages) {
        return classes()
                .that()
                .resideInAnyPackage(packages)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(packages)
                        .or(resideInAnyPackage(SHARED))
                        .or(javaBase()))
                .allowEmptyShould(true)
                .because("a leaf is a pure function of its arguments: pass in what it needs as a value");
    }

    private static DescribedPredicate<JavaClass> javaBase() {
        return describe("in java.base", type -> {
            JavaClass base = type.getBaseComponentType();
            return base.isPrimitive() || JAVA_BASE.contains(base.getPackageName());
        });
    }

    /** Matches the compiler's own table for a switch over an enum. */
    private static DescribedPredicate<JavaClass> switchMap() {
        return describe("a switch map", JavaClass::isAnonymousClass);
    }

    private static DescribedPredicate<JavaClass> message() {
        return describe(
                "messages",
                type -> type.getPackageName().equals("io.dynamo.core.wire")
                        && type.getAllRawInterfaces().stream()
                                .anyMatch(face -> face.getName().equals("io.dynamo.core.wire.Message")));
    }

    private static DescribedPredicate<JavaClass> exported() {
        return describe("exported", type -> isExported(type));
    }

    /** Matches the members that a caller or a subclass can use. */
    private static DescribedPredicate<JavaCodeUnit> visible() {
        return describe(
                "visible",
                unit -> unit.getModifiers().contains(JavaModifier.PUBLIC)
                        || unit.getModifiers().contains(JavaModifier.PROTECTED));
    }

    private static boolean isExported(JavaClass type) {
        JavaClass base = type.getBaseComponentType();
        boolean isPublic = base.getModifiers().contains(JavaModifier.PUBLIC)
                && base.getEnclosingClass().map(ArchitectureTest::isExported).orElse(true);
        return base.getPackageName().equals("io.dynamo.proto")
                || (isPublic && EXPORTED.matcher(base.getPackageName()).matches());
    }

    private static final class UseExportedTypes extends ArchCondition<JavaCodeUnit> {
        UseExportedTypes() {
            super("use exported types only");
        }

        @Override
        public void check(JavaCodeUnit unit, ConditionEvents events) {
            Stream<JavaType> shown = Stream.concat(Stream.of(unit.getReturnType()), unit.getParameterTypes().stream());
            shown.flatMap(type -> type.getAllInvolvedRawTypes().stream())
                    .distinct()
                    .filter(type -> !isExported(type) && !javaBase().test(type))
                    .forEach(type -> events.add(SimpleConditionEvent.violated(
                            unit, unit.getFullName() + " shows " + type.getName() + ", which is not exported")));
        }
    }
}
