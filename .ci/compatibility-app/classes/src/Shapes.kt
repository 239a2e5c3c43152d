// The Kotlin classes of GeneratedValues.
package shapes

data class Item(val name: String = "", val tags: List<String> = listOf())

data class WithoutDefaults(val name: String)

enum class Plan(val title: String) { FREE("Free"), PRO("Professional") }

interface Named { val name: String }

data class Implementing(override val name: String = "") : Named

// A subclass that overrides this property has a second field of the same name.
open class Entity(open val id: Long = 0)

data class PassedToParent(override val id: Long = 0) : Entity(id)

data class NotPassedToParent(override val id: Long = 0) : Entity()

sealed class Event(open val id: Long) {
    data class Paid(override val id: Long = 0) : Event(id)

    data object Closed : Event(0)
}

class Greeting(val name: String = "") {
    val text by lazy { "Hello, $name" }
}
