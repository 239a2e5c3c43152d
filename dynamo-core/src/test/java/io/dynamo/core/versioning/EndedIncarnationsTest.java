package io.dynamo.core.versioning;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a context alone shows which incarnations have ended. */
public class EndedIncarnationsTest {

    private static final byte[] HERE = {1, 2, 3, 4, 5};
    private static final byte[] THERE = {-1, 2, 3, 4, 5};

    public static Actor actor(long startedMillis, byte[] directory) {
        return Incarnation.of(startedMillis, Incarnation.tagOf(directory), startedMillis)
                .newActor();
    }

    public static CausalContext context(Actor... actors) {
        List<Dot> runs = new ArrayList<>();
        for (Actor actor : actors) {
            runs.add(new Dot(actor, 3));
        }
        return CausalContext.of(runs, List.of());
    }

    @Test
    void incarnation_endsWhenTheNextOneOfItsMemberBegins() {
        Actor first = actor(10, HERE);
        Actor second = actor(20, HERE);
        Actor last = actor(30, HERE);
        Actor other = actor(15, THERE);
        CausalContext context = context(first, second, last, other);

        assertThat(EndedIncarnations.endTimes(context)).containsOnlyKeys(first, second);
        assertThat(EndedIncarnations.endTimes(context))
                .containsEntry(first, 20L)
                .containsEntry(second, 30L);
        assertThat(EndedIncarnations.endedBefore(context, 19).isEmpty()).isTrue();
        assertThat(EndedIncarnations.endedBefore(context, 20)).isEqualTo(context(first));
        assertThat(EndedIncarnations.endedBefore(context, Long.MAX_VALUE - 1)).isEqualTo(context(first, second));
    }

    @Test
    void actorsOfOneIncarnation_endTogether() {
        Incarnation run = Incarnation.of(10, Incarnation.tagOf(HERE), 7);
        Actor one = run.newActor();
        Actor another = run.newActor();

        assertThat(EndedIncarnations.endTimes(context(one, another)))
                .as("nothing says that it is over")
                .isEmpty();
        assertThat(EndedIncarnations.endTimes(context(one, another, actor(20, HERE))))
                .containsOnlyKeys(one, another)
                .containsEntry(one, 20L)
                .containsEntry(another, 20L);
    }

    @Test
    void detachedDots_goWithTheirActor() {
        Actor first = actor(10, HERE);
        Actor last = actor(20, HERE);
        CausalContext context =
                CausalContext.of(List.of(new Dot(first, 1), new Dot(last, 1)), List.of(new Dot(first, 5)));

        assertThat(EndedIncarnations.endedBefore(context, 20))
                .isEqualTo(CausalContext.of(List.of(new Dot(first, 1)), List.of(new Dot(first, 5))));
    }
}
