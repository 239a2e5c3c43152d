package io.dynamo.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryStorageProviderTest {

    @Test
    void defaultLimit_isAShareOfTheHeap() {
        assertThat(MemoryStorageProvider.defaultBytesMax(64 << 20)).isEqualTo(16 << 20);
        assertThat(MemoryStorageProvider.defaultBytesMax(8L << 30)).isEqualTo(256 << 20);
    }
}
