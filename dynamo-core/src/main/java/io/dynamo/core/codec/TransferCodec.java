package io.dynamo.core.codec;

import io.dynamo.core.codec.proto.Wire;
import io.dynamo.core.wire.TransferProtocol.RangeRequest;
import io.dynamo.core.wire.TransferProtocol.RangeResponse;
import io.dynamo.core.wire.TransferProtocol.SizeRequest;
import io.dynamo.core.wire.TransferProtocol.SizeResponse;

/** Encodes the messages with which partitions are measured and copied when they move. */
final class TransferCodec {

    private TransferCodec() {}

    static Wire.RangeRequest.Builder encode(RangeRequest range) {
        return Wire.RangeRequest.newBuilder()
                .setRequest(range.request())
                .setStore(range.store())
                .setPartition(range.partition())
                .setFrom(MessageCodec.wrap(range.from()))
                .setTimeoutMicros(range.timeoutMicros());
    }

    static RangeRequest decode(Wire.RangeRequest in) {
        return new RangeRequest(
                in.getRequest(), in.getStore(), in.getPartition(), in.getFrom().toByteArray(), in.getTimeoutMicros());
    }

    static Wire.RangeResponse.Builder encode(RangeResponse range) {
        Wire.RangeResponse.Builder out =
                Wire.RangeResponse.newBuilder().setRequest(range.request()).setNext(MessageCodec.wrap(range.next()));
        for (RangeResponse.Entry entry : range.entries()) {
            out.addEntries(Wire.RangeEntry.newBuilder()
                    .setKey(MessageCodec.wrap(entry.key()))
                    .setSet(MessageCodec.wrap(entry.set().encoding())));
        }
        return out;
    }

    static RangeResponse decode(Wire.RangeResponse in) {
        return new RangeResponse(
                in.getRequest(),
                in.getEntriesList().stream()
                        .map(entry ->
                                new RangeResponse.Entry(entry.getKey().toByteArray(), MessageCodec.set(entry.getSet())))
                        .toList(),
                in.getNext().toByteArray());
    }

    static Wire.SizeRequest.Builder encode(SizeRequest size) {
        return Wire.SizeRequest.newBuilder()
                .setRequest(size.request())
                .setPartition(size.partition())
                .setTimeoutMicros(size.timeoutMicros());
    }

    static SizeRequest decode(Wire.SizeRequest in) {
        return new SizeRequest(in.getRequest(), in.getPartition(), in.getTimeoutMicros());
    }

    static Wire.SizeResponse.Builder encode(SizeResponse size) {
        Wire.SizeResponse.Builder out = Wire.SizeResponse.newBuilder().setRequest(size.request());
        for (SizeResponse.StoreSize store : size.stores()) {
            out.addStores(Wire.StoreSize.newBuilder()
                    .setStore(store.store())
                    .setKeys(store.keys())
                    .setBytes(store.bytes()));
        }
        return out;
    }

    static SizeResponse decode(Wire.SizeResponse in) {
        return new SizeResponse(
                in.getRequest(),
                in.getStoresList().stream()
                        .map(store -> new SizeResponse.StoreSize(store.getStore(), store.getKeys(), store.getBytes()))
                        .toList());
    }
}
