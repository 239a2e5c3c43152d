package io.dynamo.backup;

import static io.dynamo.backup.Restore.Effect.CREATED;
import static io.dynamo.backup.Restore.Effect.EQUAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.dynamo.api.DynamoNode;
import io.dynamo.api.LocalCluster;
import io.dynamo.api.Store;
import io.dynamo.api.WriteId;
import io.dynamo.api.cart.AddWinsCart;
import io.dynamo.api.document.Document;
import io.dynamo.json.Counters;
import io.dynamo.json.Records;
import io.dynamo.json.Sum;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores documents around a delete, which removes their root. */
class DeletedRecordsTest {
    record Account(@Sum long balance) {}

    private final LocalCluster cluster = Contents.cluster(1);
    private final DynamoNode node = cluster.node("a");
    private final Records<Account> accounts = Records.open(node, "accounts", new Account(0));
    private Path file;

    @BeforeEach
    void name(@TempDir Path directory) {
        file = directory.resolve("backup");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void backup_omitsARecordThatHasLostToADelete() throws IOException {
        accounts.put("kept", new Account(1));
        accounts.put("k", new Account(2));
        deleteBesideAnEdit();

        Backup.of(node).writeTo(file);

        assertThat(Restore.from(file).store("accounts").as("copy").into(node).keys())
                .isEqualTo(Map.of(CREATED, 1L));
        assertThat(Contents.store(node, "copy").keys()).containsExactly("kept");
    }

    @Test
    void deletedRecordsCounterAndCart_areRestored() throws IOException {
        Counters likes = Counters.open(node, "likes");
        Store<AddWinsCart> carts = node.store("carts", AddWinsCart.CODEC, AddWinsCart.RECONCILER);
        accounts.put("k", new Account(5));
        accounts.put("no fields", new Account(0));
        likes.add("k", 3);
        carts.update("k", old -> Optional.of(AddWinsCart.EMPTY.add("pen", 2)));
        Backup.of(node).writeTo(file);
        List.of("k", "no fields").forEach(accounts::delete);
        likes.delete("k");
        carts.delete("k");

        assertThat(Restore.from(file).fullSpeed().into(node).keys()).isEqualTo(Map.of(CREATED, 4L));

        assertThat(accounts.get("k")).contains(new Account(5));
        assertThat(accounts.get("no fields")).contains(new Account(0));
        assertThat(likes.get("k")).isEqualTo(3);
        assertThat(carts.get("k").value().map(AddWinsCart::items).orElseThrow()).isEqualTo(Map.of("pen", 2));
    }

    /** The restore's own read starts a delete of the lost edit, which has seen the root of the saved document. */
    @Test
    void record_thatHasLostToADeleteSinceTheBackup_isRestored() throws IOException {
        accounts.update("k", old -> new Account(5));
        Backup.of(node).writeTo(file);
        deleteBesideAnEdit();

        for (Restore.Effect effect : List.of(CREATED, EQUAL)) {
            assertThat(Restore.from(file).fullSpeed().into(node).keys()).isEqualTo(Map.of(effect, 1L));
            assertThat(accounts.get("k")).contains(new Account(5));
        }
    }

    @Test
    void record_withoutStoredFields_isRestoredAsAChange() throws IOException {
        long nextYear = System.currentTimeMillis() + Duration.ofDays(365).toMillis();
        Document ahead = Document.EMPTY.renew("").stamp(new WriteId(nextYear, 1));
        Contents.store(node, "accounts").put("k", Document.CODEC.encode(ahead));
        Backup.of(node).writeTo(file);

        Restore.from(file).store("accounts").as("copy").into(node);

        assertThat(Records.open(node, "copy", new Account(0)).get("k")).contains(new Account(0));
    }

    private void deleteBesideAnEdit() {
        Store<byte[]> raw = Contents.store(node, "accounts");
        var seen = raw.get("k").context();
        accounts.update("k", old -> new Account(old.balance + 1));
        raw.delete("k", seen);
        assertThat(raw.keys()).doesNotContain("k");
    }
}
