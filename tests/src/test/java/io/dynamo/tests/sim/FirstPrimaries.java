package io.dynamo.tests.sim;

import io.dynamo.core.ring.Placement;
import io.dynamo.core.ring.RingMember;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.testkit.internal.SimulatedSettings;
import io.dynamo.testkit.internal.SimulationProfile;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** The primaries of a key in a simulated cluster whose members have not changed. */
final class FirstPrimaries {

    private FirstPrimaries() {}

    static List<String> of(SimulationProfile.Shape shape, String store, String key) {
        List<RingMember> members = SimulatedSettings.members(shape.nodes()).stream()
                .map(member -> new RingMember(member.id(), member.weight(), member.zone()))
                .toList();
        Placement placement = Placement.of(members, SimulatedSettings.partitions(shape));
        int partition = StoredKey.of(store, key.getBytes(StandardCharsets.UTF_8), placement.partitions())
                .partition();
        return Arrays.stream(placement.preferenceList(partition))
                .limit(shape.n())
                .mapToObj(member -> placement.members().get(member).id())
                .toList();
    }
}
