package io.dynamo.tests.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.WriteId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that patched code is what runs, and that a stale patch or test name is reported. */
@Tag("deep")
class PatchedProductTest {

    private static final ScriptedTest SAMPLE = new ScriptedTest("PatchedProductTest", "sample_withoutAPatch_passes");

    @Test
    void sample_withoutAPatch_passes() {
        assertThat(new WriteId(1, 2).random()).isEqualTo(2);
    }

    @Test
    void patch_ofAnotherModule_affectsAScriptedTest() {
        Patch wrong = new Patch("api/WriteId", "public String toString() {", """
            public long random() {
                return 3;
            }

            public String toString() {
            """);

        assertThat(new PatchedProduct(List.of(wrong)).run(SAMPLE))
                .singleElement()
                .isInstanceOf(AssertionError.class);
        assertThat(new PatchedProduct(List.of()).run(SAMPLE)).isEmpty();
    }

    @Test
    void patch_ofANestedClass_affectsASimulation() {
        PatchedProduct withoutEvents = new PatchedProduct(List.of(new Patch("VirtualScheduler", "action.run();", "")));

        assertThat(withoutEvents.simulate(1, "calm")).anyMatch(violation -> violation.startsWith("START"));
    }

    @Test
    void patch_whoseTextIsMissingOrAmbiguous_isRefused() {
        for (String text : List.of("no such text", "random")) {
            assertThatThrownBy(() -> new PatchedProduct(List.of(new Patch("Profiles", text, ""))))
                    .hasMessageContaining("Profiles must contain exactly once:\n" + text);
        }
    }

    @Test
    void patch_whoseFileIsMissingOrAmbiguous_isRefused() {
        for (String file : List.of("NoSuchClass", "package-info")) {
            assertThatThrownBy(() -> new PatchedProduct(List.of(new Patch(file, "package", ""))))
                    .hasMessageContaining(file + ", which must match exactly one file");
        }
    }

    @Test
    void patch_thatDoesNotCompile_isRefusedWithTheCompilersMessage() {
        assertThatThrownBy(() -> new PatchedProduct(List.of(new Patch("Profiles", "\"calm\",", "calm,"))))
                .hasMessageContaining("no longer compiles")
                .hasMessageContaining("calm");
    }

    @Test
    void scriptedTest_thatIsMissing_isRefused() {
        assertThatThrownBy(() -> new PatchedProduct(List.of()).run(new ScriptedTest("PatchedProductTest", "renamed")))
                .hasMessageContaining("missing test: PatchedProductTest#renamed");
    }
}
