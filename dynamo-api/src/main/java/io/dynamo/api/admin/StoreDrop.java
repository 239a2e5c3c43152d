package io.dynamo.api.admin;

import java.util.Objects;

/**
 * A change that deletes a store on all members, including its keys, its mode, and its N, R and W. {@link ClusterAdmin}
 * rejects it unless it is {@linkplain #forced forced}. A member that is down or unreachable deletes its copy when it
 * reconnects.
 *
 * <p>The next use of the name defines a new, empty store, even through a {@link io.dynamo.api.Store} that was opened
 * earlier. Contexts from before the drop are rejected.
 *
 * @param isForced whether the caller accepts that the keys are lost
 */
public record StoreDrop(String store, boolean isForced) implements ClusterChange {

    /** Rejects null. */
    public StoreDrop {
        Objects.requireNonNull(store, "store");
    }

    /** Creates a drop that is not forced yet. */
    public static StoreDrop of(String store) {
        return new StoreDrop(store, false);
    }

    /** {@return the same drop, to be made despite the consequences that its plan lists} */
    public StoreDrop forced() {
        return new StoreDrop(store, true);
    }
}
