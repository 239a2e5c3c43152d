package io.dynamo.api;

/**
 * Opens claims. The {@link Dynamo#admin()} of nodes and clients implements this interface, so that the API does not
 * depend on their modules.
 *
 * <p><b>Internal:</b> only the modules of this library use it, and any release may change it.
 *
 * @hidden
 */
public interface ClaimsProvider {

    /** Implements {@link Claims#open}. */
    Claims openClaims(String store);
}
