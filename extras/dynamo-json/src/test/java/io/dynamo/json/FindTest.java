package io.dynamo.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.Option;
import io.dynamo.api.ValueException;
import io.dynamo.api.document.Document;
import io.dynamo.proto.IndexStatus;
import io.dynamo.testkit.SimulatedCluster;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A look-up by field returns what a filtered scan would, whichever class has stored the records. */
class FindTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final SimulatedCluster cluster = SimulatedCluster.start(1, 1, DynamoConfig.empty());
    private final DynamoNode node = cluster.node("a");

    enum Plan {
        FREE,
        @StoredAs("PRO")
        BUSINESS
    }

    record User(
            @Indexed String email,
            @Indexed Set<String> teams,
            @Sum long visits) {}

    record Plain(String email, Set<String> teams) {}

    record Normalized(@Indexed String email, @Indexed Set<String> teams) {
        Normalized {
            if (email.length() > 99) {
                throw new IllegalArgumentException("too long: " + email);
            }
            email = clean(email);
            teams = teams.stream().map(team -> team.toUpperCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
        }

        private static String clean(String text) {
            return text.strip().toLowerCase(Locale.ROOT);
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    private <R extends Record> Records<R> open(R initial) {
        Records<R> records = Records.open(node, "users", initial);
        cluster.run(Duration.ofSeconds(1));
        assertThat(indexes()).allMatch(index -> index.getPercentBuilt() == 100);
        return records;
    }

    private List<IndexStatus> indexes() {
        return cluster.await(node.admin().status(), LIMIT).getNodes(0).getIndexesList();
    }

    private static List<String> keys(Stream<? extends Map.Entry<String, ?>> found) {
        return found.map(Map.Entry::getKey).toList();
    }

    @Test
    void find_followsUpdatesAndDeletes_andComparesExactly() {
        Records<User> users = open(new User("", Set.of(), 0));
        users.put("ada", new User("ada@example.org", Set.of("a/b", "c~#1"), 0));
        users.put("other", new User("Ada@example.org", Set.of("a/b"), 0));

        assertThat(indexes()).extracting(IndexStatus::getField).containsExactly("email", "teams");
        assertThat(users.find("email", "ada@example.org"))
                .containsExactly(Map.entry("ada", users.get("ada").orElseThrow()));
        assertThat(keys(users.find("teams", "a/b"))).containsExactlyInAnyOrder("ada", "other");
        assertThat(keys(users.find("teams", "c~#1"))).containsExactly("ada");

        users.update("ada", user -> new User("new@example.org", Set.of(), 1));
        users.delete("other");

        assertThat(users.find("email", "ada@example.org")).isEmpty();
        assertThat(users.find("teams", "a/b")).isEmpty();
        assertThat(keys(users.find("email", "new@example.org"))).containsExactly("ada");
    }

    @Test
    void manyMatches_comeInTheOrderOfAScan_beforeAndAfterTheBuild_andContinueAfterAKey() {
        open(new Plain("", Set.of()))
                .putAll(IntStream.range(0, 900)
                        .mapToObj(i -> Map.entry(
                                "user-" + i,
                                new Plain("x".repeat(i % 50 == 0 ? 90_000 : 1), Set.of("team-" + i % 2)))));
        Records<User> users = Records.open(node, "users", new User("", Set.of(), 0));
        List<String> duringTheBuild = keys(users.find("teams", "team-0"));
        cluster.run(Duration.ofSeconds(5));
        List<String> expected =
                keys(users.scan("").filter(user -> user.getValue().teams().contains("team-0")));

        assertThat(indexes()).hasSize(2).allMatch(index -> index.getPercentBuilt() == 100);
        assertThat(duringTheBuild).hasSize(450).isEqualTo(expected);
        assertThat(keys(users.find("teams", "team-0"))).isEqualTo(expected);
        var next = users.async().find("teams", "team-0", 100, Option.after(expected.get(9)));
        assertThat(keys(cluster.await(next, LIMIT).stream())).isEqualTo(expected.subList(10, 110));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " Ada@Example.ORG\t",
                "İSTANBUL",
                "STRAẞE",
                "ΟΔΟΣ",
                "a\"b\\c\nd\u0001",
                "",
                "null",
                "set",
                "[]",
                "{}",
                "😀"
            })
    void constructorThatNormalizes_findsWhatAnOlderClassHasStored(String stored) {
        Records<Normalized> users = open(new Normalized("initial", Set.of()));
        open(new Plain("", Set.of())).put("old", new Plain(stored, Set.of(stored)));
        Normalized read = users.get("old").orElseThrow();

        assertThat(keys(users.find("email", read.email()))).containsExactly("old");
        assertThat(keys(users.find("teams", read.teams().iterator().next()))).containsExactly("old");
    }

    @Test
    void recordWithoutTheField_isFoundByItsDefault_andRenamedOnesByTheirNewNames() {
        record Oldest(String name) {}
        record Old(String plan) {}
        record Renamed(@Indexed @StoredAs("plan") Plan tariff) {}
        record Defaulted(@Indexed Plan plan) {
            Defaulted {
                plan = plan == null ? Plan.BUSINESS : plan;
            }
        }
        open(new Oldest("")).put("without", new Oldest("Ada"));
        open(new Old("")).put("pro", new Old("PRO"));
        open(new Old("")).put("null", new Old(null));

        assertThat(keys(open(new Renamed(Plan.FREE)).find("tariff", Plan.FREE))).containsExactly("without");
        assertThat(keys(open(new Renamed(Plan.FREE)).find("tariff", Plan.BUSINESS)))
                .containsExactly("pro");
        assertThat(keys(open(new Defaulted(Plan.FREE)).find("plan", Plan.BUSINESS)))
                .containsExactlyInAnyOrder("pro", "null");
    }

    @Test
    void fieldThatAnotherClassStoresInAnotherForm_isFound() {
        record Listed(List<String> teams, @Sum long level) {}
        @SuppressWarnings("ArrayRecordComponent") // never compared
        record AsArray(String[] teams, String level) {}
        record Current(@Indexed Set<String> teams, @Indexed long level) {}
        open(new Listed(List.of(), 0)).update("list", _ -> new Listed(List.of("red", "red"), 7));
        open(new AsArray(null, "0")).put("array", new AsArray(new String[] {"red"}, "7"));
        Records<Current> users = open(new Current(Set.of(), 0));

        assertThat(keys(users.find("teams", "red"))).containsExactlyInAnyOrder("list", "array");
        assertThat(keys(users.find("level", 7))).containsExactlyInAnyOrder("list", "array");
        assertThat(users.find("level", 0L)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(doubles = {12.5, 5e-4, 1.23456785e7, 2e7, -0.0})
    void numberThatAnotherClassSpellsDifferently_isFound(double stored) {
        record Old(double price) {}
        record Current(@Indexed BigDecimal price) {}
        open(new Old(1)).put("old", new Old(stored));
        Records<Current> prices = open(new Current(null));

        assertThat(keys(prices.find("price", prices.get("old").orElseThrow().price())))
                .containsExactly("old");
    }

    @Test
    void constructorThatChecksAndDefaults_isAccepted_andItsConstantsAreFound() {
        record Old(String email, Set<String> teams, Boolean active, Integer level) {}
        record Careful(
                @Indexed String email,
                @Indexed Set<String> teams,
                @Indexed Boolean active,
                @Indexed Integer level) {
            Careful {
                if (email == null || email.equals("n/a")) {
                    email = "unknown";
                } else if (email.length() + teams.size() > 99) {
                    throw new IllegalArgumentException("too long: " + email);
                }
                Set<String> clean = new TreeSet<>();
                for (String team : teams) {
                    clean.add(Objects.requireNonNull(team, () -> "team").strip());
                }
                if (clean.contains("red")) {
                    clean.add("staff");
                }
                teams = Collections.unmodifiableSet(clean);
                active = Objects.requireNonNullElse(active, true);
                level = Optional.ofNullable(level).orElse(3);
            }
        }
        Records<Careful> users = open(new Careful("", Set.of(), false, 0));
        open(new Old("", Set.of(), false, 0)).put("old", new Old("n/a", Set.of(" red"), null, null));

        assertThat(List.<Map.Entry<String, Object>>of(
                        Map.entry("email", "unknown"),
                        Map.entry("teams", "red"),
                        Map.entry("teams", "staff"),
                        Map.entry("active", true),
                        Map.entry("level", 3)))
                .allSatisfy(query -> assertThat(keys(users.find(query.getKey(), query.getValue())))
                        .containsExactly("old"));
    }

    @Test
    void everyPlainType_isFound() {
        record All(
                @Indexed boolean flag,
                @Indexed char letter,
                @Indexed short small,
                @Indexed BigDecimal price,
                @Indexed UUID id,
                @Indexed LocalDate day,
                @Indexed Optional<String> nick,
                @Indexed Set<Plan> plans) {}
        Records<All> all = open(new All(false, ' ', (short) 0, null, null, null, Optional.empty(), Set.of()));
        All one = new All(
                true,
                'x',
                (short) -3,
                new BigDecimal("1.50"),
                new UUID(1, 2),
                LocalDate.EPOCH,
                Optional.of("n"),
                Set.of(Plan.BUSINESS));
        all.put("one", one);
        all.update("initial", initial -> initial);

        Map<String, Object> values = Map.of(
                "flag",
                true,
                "letter",
                'x',
                "small",
                -3,
                "price",
                one.price(),
                "id",
                one.id(),
                "day",
                one.day(),
                "nick",
                "n",
                "plans",
                Plan.BUSINESS);
        assertThat(values)
                .allSatisfy((field, value) ->
                        assertThat(keys(all.find(field, value))).containsExactly("one"));
        assertThatThrownBy(() -> all.find("small", 70_000))
                .hasMessage("value = 70000 has the type Integer; allowed for All.small: one Short");
    }

    @Test
    void unreadableRecord_isReturnedOnlyForItsStoredValue_andThrowsAsInAScan() {
        Records<User> users = open(new User("", Set.of(), 0));
        node.store("users", Document.CODEC, Document.RECONCILER)
                .update(
                        "odd",
                        _ -> Optional.of(Document.EMPTY.set("/email", "\"ada\"").set("/visits", "\"many\"")));

        assertThat(users.find("email", "bob")).isEmpty();
        var found = users.find("email", "ada").toList();
        assertThat(keys(found.stream())).containsExactly("odd");
        assertThatThrownBy(() -> found.getFirst().getValue()).isInstanceOf(ValueException.class);
    }

    @Test
    void unknownFieldOrWrongValue_isRefused() {
        Records<User> users = open(new User("", Set.of(), 0));

        assertThatThrownBy(() -> users.find("visits", 1L))
                .hasMessage("field = visits; allowed: a component of User with @Indexed, one of [email, teams]");
        assertThatThrownBy(() -> users.find("email", 'a'))
                .hasMessage("value has the type Character; allowed for User.email: one String");
        assertThatThrownBy(() -> users.find("email", "x".repeat(40_000)))
                .hasMessageContaining("allowed: at most 32768");
    }

    static Stream<Arguments> unindexable() {
        record Summed(@Indexed @Sum long visits) {}
        record Listed(@Indexed List<String> tags) {}
        record Floating(@Indexed double score) {}
        record WholeSet(@Indexed @Whole Set<String> tags) {}
        record Nested(User owner) {}
        record Digits(@Indexed String phone) {
            Digits {
                phone = phone.replaceAll("\\D", "");
            }
        }
        record Derived(long id, String name, @Indexed String key) {
            Derived {
                key = key.isEmpty() ? name : key;
            }
        }
        record Clamped(@Indexed int level) {
            Clamped {
                level = Math.min(level, 9);
            }
        }
        record Extended(@Indexed Set<String> tags) {
            Extended {
                tags = new HashSet<>(tags);
                Optional.ofNullable(tags).ifPresent(alias -> alias.addAll(List.of()));
            }
        }
        record Narrowed(@Indexed Integer level) {
            Narrowed {
                level = Integer.valueOf(level.byteValue());
            }
        }
        record Merged(Set<String> groups, @Indexed Set<String> tags) {
            Merged {
                Set<String> alias = new HashSet<>(tags);
                tags = alias;
                alias.addAll(groups);
            }
        }
        record Masked(@Indexed String email) {
            @Override
            @SuppressWarnings("UnusedMethod") // found by reflection
            public String email() {
                return email.concat("!");
            }
        }
        return Stream.of(
                Arguments.of(new Summed(0), "without @Sum"),
                Arguments.of(new Listed(List.of()), "has the type java.util.List"),
                Arguments.of(new Floating(0), "has the type double"),
                Arguments.of(new WholeSet(Set.of()), "outside any @Whole"),
                Arguments.of(new Nested(null), "Nested.owner.email is @Indexed in a nested record"),
                Arguments.of(new Digits(""), "computes it with String.replaceAll"),
                Arguments.of(new Derived(0, "", ""), "computes it with name"),
                Arguments.of(new Clamped(0), "computes it with Math.min"),
                Arguments.of(new Extended(Set.of()), "computes it with Set.addAll"),
                Arguments.of(new Narrowed(0), "computes it with Integer.byteValue"),
                Arguments.of(new Merged(Set.of(), Set.of()), "computes it with groups"),
                Arguments.of(new Masked(""), "computes it with String.concat"));
    }

    @ParameterizedTest
    @MethodSource("unindexable")
    void componentThatNoIndexCanCover_isRefused_andCreatesNoStore(Record initial, String reason) {
        assertThatThrownBy(() -> Records.open(node, "users", initial))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
        assertThat(node.admin().stores()).isEmpty();
    }

    @Test
    void count_agreesWithAScan() {
        Counters likes = Counters.open(node, "likes");
        IntStream.range(0, 600).forEach(i -> likes.increment((i % 2 == 0 ? "{post}" : "post") + i, 1));
        IntStream.range(0, 10).forEach(i -> likes.delete("{post}" + 2 * i));

        assertThat(likes.count("")).isEqualTo(590);
        assertThat(likes.count("{post}")).isEqualTo(290);
        assertThat(likes.count("post1")).isEqualTo(likes.scan("post1").count());
        assertThat(likes.count("{post}", Option.after("{post}94"))).isEqualTo(2);
        assertThat(cluster.await(likes.async().count("other"), LIMIT)).isZero();
    }
}
