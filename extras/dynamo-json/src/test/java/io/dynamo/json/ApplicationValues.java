package io.dynamo.json;

import static io.dynamo.json.Corpus.with;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.dynamo.json.internal.jackson.Jackson;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.xml.datatype.DatatypeFactory;
import javax.xml.datatype.XMLGregorianCalendar;

/**
 * Adds the kinds of classes that every application has to a {@link Corpus}. Each value differs from what its
 * constructor sets, so that a lost field shows.
 */
@SuppressWarnings("unused") // the fields are read by reflection
final class ApplicationValues {
    private ApplicationValues() {}

    static void addTo(Corpus corpus) {
        enums(corpus);
        recordsAndSealedTypes(corpus);
        beans(corpus);
        inheritance(corpus);
        annotations(corpus);
        declaredTypes(corpus);
    }

    /** Values whose fate depends on the declared type of a field, or on its annotations. */
    private static void declaredTypes(Corpus corpus) {
        record OfQueue(@Whole Box<Deque<String>> value) {}
        corpus.add("Deque as a type argument", () -> new OfQueue(new Box<>(new ArrayDeque<>(List.of("z", "a")))));

        record OfOrdered(@Whole Box<LinkedHashSet<String>> value) {}
        corpus.add(
                "LinkedHashSet as a type argument",
                () -> new OfOrdered(new Box<>(new LinkedHashSet<>(List.of("z", "a")))));

        record OfObjects(@Whole Map<String, Object> value) {}
        corpus.add("Optional as Object", () -> new OfObjects(Map.of("k", Optional.of("a"))));
        corpus.add("Map.Entry as Object", () -> new OfObjects(Map.of("k", Map.entry("a", "b"))));
        corpus.add(
                "JsonNode as Object",
                () -> new OfObjects(Map.of("k", Jackson.NODES.objectNode().put("a", "b"))));

        record OfSteps(@Whole Steps value) {}
        corpus.add(
                "LinkedHashSet with @JsonIgnoreProperties",
                () -> new OfSteps(with(new Steps(), steps -> steps.names.addAll(List.of("z", "a")))));
    }

    static class Steps {
        @JsonIgnoreProperties("owner")
        LinkedHashSet<String> names = new LinkedHashSet<>();
    }

    private static void enums(Corpus corpus) {
        record OfPlanet(@Whole Planet value) {}
        corpus.add("enum with fields", () -> new OfPlanet(Planet.EARTH));

        record OfPlan(@Whole Plan value) {}
        corpus.add("enum with a field called name", () -> new OfPlan(Plan.PRO));

        record OfPlans(@Whole Map<Plan, List<Plan>> value) {}
        corpus.add(
                "enum with a field called name, in collections",
                () -> new OfPlans(Map.of(Plan.PRO, List.of(Plan.FREE))));

        record OfOperator(@Whole Operator value) {}
        corpus.add("enum with bodies", () -> new OfOperator(Operator.NEGATE));

        record OfTier(@Whole Tier value) {}
        corpus.add("enum with @JsonValue", () -> new OfTier(Tier.GOLD));
    }

    private static void recordsAndSealedTypes(Corpus corpus) {
        record OfAccount(@Whole Account value) {}
        corpus.add("record with an enum that has a name", () -> new OfAccount(new Account("ann", Plan.PRO)));

        record OfPayment(@Whole Payment value) {}
        corpus.add("sealed type, a record", () -> new OfPayment(new Payment.Card("1234")));
        corpus.add("sealed type, a record without components", () -> new OfPayment(new Payment.Cash()));
        corpus.add(
                "sealed type, a class",
                () -> new OfPayment(with(new Payment.Voucher(), voucher -> voucher.code = "a")));

        record OfPayments(@Whole List<Payment> value) {}
        corpus.add(
                "sealed type in a list", () -> new OfPayments(List.of(new Payment.Cash(), new Payment.Card("1234"))));

        record OfBox(@Whole Box<Long> value) {}
        corpus.add("generic record", () -> new OfBox(new Box<>(1L)));

        record OfAnything(@Whole Box<Object> value) {}
        corpus.add("record as Object", () -> new OfAnything(new Box<>(new Payment.Cash())));
    }

    private static void beans(Corpus corpus) {
        record OfCustomer(@Whole Customer value) {}
        corpus.add("bean", () -> new OfCustomer(with(new Customer(), customer -> customer.setName("Ann"))));
        corpus.add(
                "bean with a null in place of its default",
                () -> new OfCustomer(with(new Customer(), customer -> customer.tags = null)));
        corpus.add(
                "bean with a transient field",
                () -> new OfCustomer(with(new Customer(), customer -> customer.views = 1)));
        corpus.add(
                "bean with @JsonIgnore", () -> new OfCustomer(with(new Customer(), customer -> customer.token = "a")));

        record OfBasket(@Whole Basket value) {}
        corpus.add(
                "bean whose getter returns a copy",
                () -> new OfBasket(with(new Basket(), basket -> basket.items.add("pen"))));

        record OfGuarded(@Whole Guarded value) {}
        corpus.add("bean with a lock object", () -> new OfGuarded(with(new Guarded(), guarded -> guarded.count = 1)));

        record OfAmount(@Whole Amount value) {}
        corpus.add("final fields without a creator", () -> new OfAmount(new Amount(5)));

        record OfInvoice(@Whole Invoice value) {}
        corpus.add(
                "bean with an XML date",
                () -> new OfInvoice(with(new Invoice(), invoice -> invoice.setDue("2020-03-01+02:00"))));

        record OfNode(@Whole Node value) {}
        corpus.add("bean with a child", () -> new OfNode(with(new Node(), node -> node.next = new Node())));
        corpus.add("bean with a cycle", () -> new OfNode(with(new Node(), node -> node.next = node)));

        record OfHistory(@Whole History value) {}
        corpus.add(
                "class that serializes its transient fields",
                () -> new OfHistory(with(new History(), history -> history.events.add("a"))));
    }

    private static void inheritance(Corpus corpus) {
        record OfProduct(@Whole Product value) {}
        corpus.add("inherited field", () -> new OfProduct(with(new Product(), product -> product.id = 1L)));

        record OfEntity(@Whole Entity value) {}
        corpus.add("subclass as its parent", () -> new OfEntity(with(new Product(), product -> product.title = "pen")));

        record OfRedeclared(@Whole Redeclared value) {}
        corpus.add("shadowed field with two values", () -> new OfRedeclared(new Redeclared().withIds(1L, 2L)));
        corpus.add("shadowed field with one value", () -> new OfRedeclared(new Redeclared().withIds(1L, 1L)));
        corpus.add("shadowed field that is unused", () -> new OfRedeclared(new Redeclared().withIds(null, 2L)));

        record OfPage(@Whole Page value) {}
        corpus.add("subclass of ArrayList with a field", () -> new OfPage(with(new Page(), page -> page.total = 9)));
    }

    private static void annotations(Corpus corpus) {
        record OfOrder(@Whole Order value) {}
        corpus.add("two fields with one JSON name", () -> new OfOrder(with(new Order(), order -> order.id = 7L)));

        record OfPerson(@Whole Person value) {}
        corpus.add(
                "two unwrapped fields of one class",
                () -> new OfPerson(with(new Person(), person -> person.home.city = "Bonn")));

        record OfShop(@Whole Shop value) {}
        corpus.add("one unwrapped field", () -> new OfShop(with(new Shop(), shop -> shop.address.city = "Bonn")));

        record OfLogin(@Whole Login value) {}
        corpus.add("write-only property", () -> new OfLogin(with(new Login(), login -> login.password = "a")));
        corpus.add("read-only property", () -> new OfLogin(with(new Login(), login -> login.id = 1L)));
        corpus.add(
                "empty list that @JsonInclude leaves out",
                () -> new OfLogin(with(new Login(), login -> login.roles = List.of())));

        record OfSku(@Whole Sku value) {}
        corpus.add("@JsonValue", () -> new OfSku(new Sku("pen")));
        corpus.add("@JsonValue with a cached hash", () -> new OfSku(with(new Sku("pen"), Sku::hash)));
    }

    enum Planet {
        EARTH(9.81);

        final double gravity;

        Planet(double gravity) {
            this.gravity = gravity;
        }
    }

    enum Plan {
        FREE("Free"),
        PRO("Professional");

        private final String name;

        Plan(String name) {
            this.name = name;
        }
    }

    enum Operator {
        NEGATE {
            @Override
            int apply(int number) {
                return -number;
            }
        };

        abstract int apply(int number);
    }

    enum Tier {
        GOLD;

        @JsonValue
        String label() {
            return "gold";
        }
    }

    record Account(String owner, Plan plan) {}

    record Box<T>(T content) {}

    sealed interface Payment {
        record Card(String number) implements Payment {}

        record Cash() implements Payment {}

        final class Voucher implements Payment {
            String code;
        }
    }

    static class Customer {
        private String name;
        private List<String> tags = new ArrayList<>(List.of("new"));
        private transient int views;

        @JsonIgnore
        private String token;

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }

        public String getGreeting() {
            return "Hello, " + name;
        }
    }

    static class Basket {
        private final List<String> items = new ArrayList<>();

        public List<String> getItems() {
            return List.copyOf(items);
        }
    }

    static class Guarded {
        private final Object lock = new Object();
        private int count;
    }

    static class Amount {
        private final long cents;

        Amount(long cents) {
            this.cents = cents;
        }
    }

    static class Invoice {
        private XMLGregorianCalendar dueDate;

        void setDue(String text) {
            dueDate = DatatypeFactory.newDefaultInstance().newXMLGregorianCalendar(text);
        }
    }

    static class Node {
        Node next;
    }

    /** Keeps its contents as the collections of many libraries do. */
    static class History implements Serializable {
        private static final long serialVersionUID = 1;

        private int capacity = 10;
        private transient List<String> events = new ArrayList<>();

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
            out.writeObject(events);
        }

        @Override
        public String toString() {
            return events.toString();
        }
    }

    static class Entity {
        Long id;
    }

    static class Product extends Entity {
        String title;
    }

    static class Redeclared extends Entity {
        Long id;

        Redeclared withIds(Long inherited, Long own) {
            super.id = inherited;
            this.id = own;
            return this;
        }
    }

    static class Page extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        int total;
    }

    static class Order {
        private Long id;

        @JsonProperty("id")
        private String publicId = "o-7";

        public Long getId() {
            return id;
        }

        public String getPublicId() {
            return publicId;
        }
    }

    static class Address {
        String city = "Cologne";
    }

    static class Person {
        @JsonUnwrapped
        Address home = new Address();

        @JsonUnwrapped
        Address work = new Address();
    }

    static class Shop {
        @JsonUnwrapped
        Address address = new Address();
    }

    static class Login {
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        Long id;

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        String password;

        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> roles;
    }

    static class Sku {
        @JsonValue
        private final String code;

        @DeepComparison.Cache
        private int hash;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Sku(String code) {
            this.code = code;
        }

        int hash() {
            if (hash == 0) {
                hash = code.hashCode();
            }
            return hash;
        }
    }
}
