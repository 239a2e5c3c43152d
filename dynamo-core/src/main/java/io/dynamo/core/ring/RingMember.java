package io.dynamo.core.ring;

/**
 * A node on the ring.
 *
 * @param weight the share of the partitions relative to other members, from 1
 * @param zone the location; preference lists spread over zones
 */
public record RingMember(String id, int weight, String zone) {

    public RingMember {
        if (id.isBlank() || weight < 1) {
            throw new IllegalArgumentException("member '" + id + "' has weight " + weight
                    + "; the id must not be blank and the weight must be at least 1");
        }
    }
}
