package io.dynamo.core.versioning;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Numbers the {@linkplain Actor actors} of a context, so that its encoding can refer to them by index. Those of the
 * version vector come first, then those that have only {@linkplain CausalContext detached dots}.
 */
final class ActorIndex {

    private final CausalContext context;
    // The actors that have only detached dots, sorted.
    private final List<Actor> detachedActors;

    ActorIndex(CausalContext context) {
        this.context = context;
        this.detachedActors = context.detached().isEmpty() ? List.of() : detachedActorsOf(context);
    }

    private static List<Actor> detachedActorsOf(CausalContext context) {
        List<Actor> actors = new ArrayList<>();
        for (Dot dot : context.detached()) {
            Actor actor = dot.actor();
            boolean isDuplicate =
                    !actors.isEmpty() && actors.get(actors.size() - 1).equals(actor);
            if (!isDuplicate && context.indexOf(actor) < 0) {
                actors.add(actor);
            }
        }
        return actors;
    }

    int size() {
        return context.vectorSize() + detachedActors.size();
    }

    Actor actor(int number) {
        return number < context.vectorSize()
                ? context.actorOf(number)
                : detachedActors.get(number - context.vectorSize());
    }

    int indexOf(Actor actor) {
        int at = context.indexOf(actor);
        return at >= 0 ? at : context.vectorSize() + Collections.binarySearch(detachedActors, actor);
    }
}
