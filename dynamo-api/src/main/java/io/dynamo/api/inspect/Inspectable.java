package io.dynamo.api.inspect;

import io.dynamo.api.DynamoNode;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Gives access to the internal state of a node. Every node that the library creates implements this interface.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public interface Inspectable {

    /**
     * {@return the node itself}
     *
     * @throws IllegalArgumentException if it does not implement this interface
     */
    static Inspectable of(DynamoNode node) {
        if (Objects.requireNonNull(node, "node") instanceof Inspectable inspectable) {
            return inspectable;
        }
        throw new IllegalArgumentException(
                "cannot inspect a " + node.getClass().getName() + "; pass the node that DynamoNode.open returned");
    }

    /** {@return whether the node runs in virtual time} */
    boolean isSimulated();

    /** Implements {@link NodeInspector#of}. */
    NodeInspector inspect();

    /** Implements {@link EventSubscription#open}. */
    EventSubscription listen(Consumer<NodeEvent> listener);
}
