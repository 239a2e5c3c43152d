package io.dynamo.client.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dynamo.client.proto.GetResponse;
import io.dynamo.internal.admin.ProtoFrame;
import io.dynamo.spi.internal.ByteStore.Sibling;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApiMapperTest {

    @Test
    void value_keepsItsFrameInMemory_onlyIfItIsALargePartOfIt() throws IOException {
        GetResponse.Builder response = GetResponse.newBuilder().setContext(ByteString.copyFromUtf8("context"));
        response.addValuesBuilder().setData(ByteString.copyFrom(new byte[10_000]));
        response.addValuesBuilder().setData(ByteString.copyFrom(new byte[] {1, 2}));
        byte[] frame = response.build().toByteArray();

        List<Sibling> values = ApiMapper.siblings(ProtoFrame.parse(GetResponse.parser(), frame))
                .values();

        assertThat(values).extracting(Sibling::value).containsExactly(new byte[10_000], new byte[] {1, 2});
        assertThat(values).extracting(value -> value.bytes().capacity()).containsExactly(frame.length, 2);
    }
}
