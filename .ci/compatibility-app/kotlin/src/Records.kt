package shop

import io.dynamo.api.Dynamo
import io.dynamo.api.ValueException
import io.dynamo.json.Id
import io.dynamo.json.Json
import io.dynamo.json.Records
import io.dynamo.json.StoredAs
import io.dynamo.json.Sum
import io.dynamo.json.Whole

// These functions try the statements of the section on Kotlin in docs/modelling.md.

@JvmRecord data class Player(val name: String, @Sum val coins: Long)

@JvmRecord data class Line(@Id val sku: String, @Sum val quantity: Int = 1, val isGift: Boolean = false)

@JvmRecord data class Basket(
    @StoredAs("owner") val player: Player = Player("", 0),
    val lines: List<Line> = emptyList(),
    val tags: Set<String> = emptySet(),
    val notes: Map<String, String?> = emptyMap(),
)

data class Plain(val name: String)

@JvmRecord data class HasPlain(val plain: Plain? = null)

@JvmRecord data class HasPair(val pair: Pair<String, Int>? = null)

fun nestedClasses(dynamo: Dynamo) {
    val players = Records.open(dynamo, "players", Player("", 0))
    repeat(2) { players.update("alice", { it.copy(coins = it.coins + 5) }) }
    expect(Player("", 10), players.get("alice").get())

    val baskets = Records.open(dynamo, "baskets", Basket())
    val full = Basket(Player("Ines", 3), buildList { add(Line("pen", 2, true)) }, setOf("new"), mapOf("door" to null))
    for (basket in listOf(full, full.copy(lines = full.lines + Line("ink")), Basket())) {
        baskets.update("1", { basket })
        expect(basket, baskets.get("1").get())
    }

    expectFailure<IllegalArgumentException>("HasPlain.plain") { Records.open(dynamo, "plain", HasPlain()) }
    expectFailure<IllegalArgumentException>("HasPair.pair") { Records.open(dynamo, "pairs", HasPair()) }
}

@Whole
sealed interface Access {
    object Blocked : Access

    data object Open : Access

    object Trial : Access {
        val days = listOf(7, 14)
        val label by lazy { "trial" }
    }

    @JvmRecord data class Until(val day: Int) : Access

    companion object Unknown : Access
}

sealed class Status(val code: Int) {
    var views = 0

    object Draft : Status(1)

    data object Sent : Status(2)

    data class Failed(val reason: String) : Status(3)

    companion object None : Status(0)
}

@JvmRecord data class Account(
    val access: Access = Access.Blocked,
    val history: List<Access> = emptyList(),
    val seen: Set<Access> = emptySet(),
    @Whole val status: Status = Status.Draft,
)

fun sealedTypes(dynamo: Dynamo) {
    val accounts = Records.open(dynamo, "accounts", Account())
    val objects = listOf(Access.Blocked, Access.Open, Access.Trial, Access.Unknown)
    val all = objects + Access.Until(3)
    for (access in objects) {
        for (status in listOf(Status.Draft, Status.Sent, Status.None)) {
            val account = Account(access, all - access, all.toSet() - access, status)
            accounts.put("eve", account)
            val read = accounts.get("eve").get()
            expect(account, read)
            check(read.access === access && read.status === status) { "$read has a second instance" }
        }
        val codec = Json.codec(Access::class.java)
        check(codec.decode(codec.encode(access)) === access) { "the codec reads a second $access" }
    }

    // Reading a record must not change an object, which the whole application shares.
    Status.None.views = 5
    expect(5, accounts.get("eve").get().status.views)

    accounts.update("eve", { it.copy(status = Status.Failed("late")) })
    expect(Status.Failed("late"), accounts.get("eve").get().status)
}

object Release1 {
    @JvmRecord data class Customer(val name: String)

    data class Address(val city: String)

    @JvmRecord data class Order(val customer: Customer? = null, @Whole val address: Address? = null)
}

object NonNull {
    @JvmRecord data class Customer(val name: String, val language: String = "de")

    data class Address(val city: String, val country: String = "DE")

    @JvmRecord data class Order(val customer: Customer? = null)

    @JvmRecord data class Delivery(@Whole val address: Address? = null)
}

object Release2 {
    @JvmRecord data class Customer(
        val name: String,
        val points: Int = 10,
        val newsletter: Boolean = true,
        val tags: List<String> = listOf("new"),
        val language: String? = null,
        val active: Boolean? = null,
    ) {
        val languageOrDefault get() = language ?: "de"
        val isActive get() = active ?: true
    }

    @JvmRecord data class Order(val customer: Customer? = null, val currency: String = "EUR", val open: Boolean = true)
}

fun changedClasses(dynamo: Dynamo) {
    val stored = Release1.Order(Release1.Customer("Ines"), Release1.Address("Bonn"))
    val older = Records.open(dynamo, "orders", Release1.Order())
    older.put("1", stored)

    val messages = listOf(
        expectFailure<ValueException>("language") { Records.open(dynamo, "orders", NonNull.Order()).get("1") },
        expectFailure<ValueException>("country") { Records.open(dynamo, "orders", NonNull.Delivery()).get("1") },
    )
    check(messages.none { Regex("concurrent|put|delete") in it }) { "wrong advice: $messages" }

    val newer = Records.open(dynamo, "orders", Release2.Order())
    val order = newer.get("1").get()
    expect(Release2.Order(Release2.Customer("Ines", 0, false, emptyList()), "EUR", true), order)
    expect("de" to true, order.customer!!.run { languageOrDefault to isActive })

    newer.update("1", { it.copy(customer = it.customer!!.copy(active = false)) })
    expect(false, newer.get("1").get().customer!!.isActive)
    expect(stored, older.get("1").get())
}
