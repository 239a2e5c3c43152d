package io.dynamo.transport.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.sun.management.ThreadMXBean;
import io.dynamo.api.Context;
import io.dynamo.api.InvalidContextException;
import io.dynamo.api.RequestOptions;
import io.dynamo.api.WriteId;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.cart.UnionCart;
import io.dynamo.client.mapping.ApiMapper;
import io.dynamo.client.mapping.OptionMapper;
import io.dynamo.client.proto.GetRequest;
import io.dynamo.client.proto.PutRequest;
import io.dynamo.core.codec.MessageFrame;
import io.dynamo.core.recovery.DirectoryTableCodec;
import io.dynamo.core.replica.HintCodec;
import io.dynamo.core.replica.RecordCodec;
import io.dynamo.core.ring.ClusterStateCodec;
import io.dynamo.core.ring.StoredKey;
import io.dynamo.core.versioning.ContextTokens;
import io.dynamo.core.versioning.VersionSet;
import io.dynamo.core.versioning.VersionSetCodec;
import io.dynamo.internal.admin.MembershipMapper;
import io.dynamo.proto.ChangeRequest;
import io.dynamo.spi.Frame;
import io.dynamo.spi.StorageException;
import io.dynamo.transport.frames.FrameBatchMarshaller;
import java.io.ByteArrayInputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The targets of {@code .ci/fuzz}. A decoder accepts its input or throws the exception that it declares, and allocates
 * in proportion to the input. Checksums and signatures are made valid first, or no input would get past them.
 */
public enum Decoder {
    BATCH(IllegalArgumentException.class, Decoder::batch),
    MESSAGE(
            IllegalArgumentException.class,
            stable(bytes -> MessageFrame.open(Frame.of(bytes)), envelope -> new MessageFrame(envelope).bytes())),
    CLUSTER_STATE(IllegalArgumentException.class, Decoder::clusterState),
    DIRECTORY_TABLE(IllegalArgumentException.class, bytes -> DirectoryTableCodec.decode(withChecksum(bytes))),
    VERSION_SET(IllegalArgumentException.class, Decoder::versionSet),
    RECORD(StorageException.class, bytes -> RecordCodec.decode(key(), withChecksum(bytes))),
    HINT(StorageException.class, stable(bytes -> HintCodec.decode(key(), withChecksum(bytes)), HintCodec::encode)),
    CONTEXT_TOKEN(InvalidContextException.class, Decoder::contextToken),
    CLIENT_REQUEST(IllegalArgumentException.class, Decoder::clientRequest),
    ADD_WINS_CART(IllegalArgumentException.class, stable(AddWinsCart.CODEC::decode, AddWinsCart.CODEC::encode)),
    UNION_CART(IllegalArgumentException.class, stable(UnionCart.CODEC::decode, UnionCart.CODEC::encode));

    private static final ContextTokens TOKENS = new ContextTokens("cluster", "secret");
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Class<? extends RuntimeException> refusal;
    private final Consumer<byte[]> decode;

    Decoder(Class<? extends RuntimeException> refusal, Consumer<byte[]> decode) {
        this.refusal = refusal;
        this.decode = decode;
    }

    /** Jazzer calls this with each input. */
    public static void fuzzerTestOneInput(byte[] input) {
        valueOf(System.getProperty("decoder").toUpperCase(Locale.ROOT)).check(input);
    }

    /** Returns whether the input is accepted; throws if the decoder misbehaves. */
    boolean check(byte[] input) {
        // DataInputStream takes up to 384 KiB for a text before it reads it.
        long allowed = 512L * (1_024 + input.length);
        long start = THREADS.getCurrentThreadAllocatedBytes();
        boolean isAccepted = accepts(input);
        long first = THREADS.getCurrentThreadAllocatedBytes();
        if (first - start > allowed) {
            // The first run may have loaded classes.
            accepts(input);
            long allocated = THREADS.getCurrentThreadAllocatedBytes() - first;
            if (allocated > allowed) {
                throw new AssertionError(input.length + " bytes of input allocate " + allocated);
            }
        }
        return isAccepted;
    }

    private boolean accepts(byte[] input) {
        try {
            decode.accept(input);
            return true;
        } catch (RuntimeException e) {
            if (refusal.isInstance(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Checks that an accepted value can be passed on: its encoding is accepted too, and encodes to the same bytes. */
    private static <T> Consumer<byte[]> stable(Function<byte[], T> decode, Function<T, byte[]> encode) {
        return input -> {
            T value = decode.apply(input);
            try {
                byte[] encoded = encode.apply(value);
                assertSame(encoded, encode.apply(decode.apply(encoded)));
            } catch (RuntimeException e) {
                throw new AssertionError("an accepted value cannot be passed on", e);
            }
        };
    }

    private static void assertSame(byte[] expected, byte[] actual) {
        if (!Arrays.equals(expected, actual)) {
            throw new AssertionError("one value has two encodings");
        }
    }

    private static StoredKey key() {
        return StoredKey.of("s", new byte[0], 1);
    }

    private static void batch(byte[] bytes) {
        String problem = new FrameBatchMarshaller(1 << 24)
                .parse(new ByteArrayInputStream(bytes))
                .problem();
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static void versionSet(byte[] bytes) {
        VersionSet set = VersionSetCodec.decode(bytes);
        // Built anew, as a decoded set keeps its bytes.
        assertSame(bytes, VersionSet.of(set.context(), set.versions()).encoded());
    }

    private static void clusterState(byte[] body) {
        byte[] bytes = ByteBuffer.allocate(body.length + Long.BYTES)
                .put(body)
                .putLong(checksum(body, 0))
                .array();
        stable(ClusterStateCodec::decode, ClusterStateCodec::encode).accept(bytes);
    }

    private static void contextToken(byte[] body) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec("cluster\0secret".getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
            // The store "s", and the length of the empty key.
            mac.update(new byte[] {'s', 0, 0, 0, 0, 0});
            byte[] token = ByteBuffer.allocate(body.length + 12)
                    .put(body)
                    .put(mac.doFinal(body), 0, 12)
                    .array();
            TOKENS.verify(Context.ofBytes(token), "s", new byte[0]);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** The first byte chooses the kind of request. */
    private static void clientRequest(byte[] bytes) {
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        try {
            switch (in.read()) {
                case 0 ->
                    OptionMapper.options(
                            RequestOptions.Verb.GET,
                            GetRequest.parser().parseFrom(in).getOptions());
                case 1 -> MembershipMapper.toChange(ChangeRequest.parser().parseFrom(in));
                default -> {
                    PutRequest put = PutRequest.parser().parseFrom(in);
                    RequestOptions.Id name = ApiMapper.idOrNew(put.getName(), () -> new WriteId(1, 1));
                    OptionMapper.options(RequestOptions.Verb.PUT, put.getOptions(), name);
                    ApiMapper.context(put.getSeen());
                }
            }
        } catch (InvalidProtocolBufferException | InvalidContextException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Corrects the checksum of {@code [format][CRC32C of the rest][rest]}. */
    private static byte[] withChecksum(byte[] bytes) {
        int header = 1 + Integer.BYTES;
        return bytes.length < header
                ? bytes
                : ByteBuffer.wrap(bytes.clone())
                        .putInt(1, (int) checksum(bytes, header))
                        .array();
    }

    private static long checksum(byte[] bytes, int from) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, bytes.length - from);
        return crc.getValue();
    }
}
