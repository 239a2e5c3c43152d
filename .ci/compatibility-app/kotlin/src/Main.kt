package shop

import io.dynamo.api.Dynamo
import jakarta.servlet.http.HttpSession
import java.io.Serializable
import java.net.CookieManager
import java.net.URI
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpResponse.BodyHandlers
import kotlin.system.exitProcess
import kotlin.time.Instant
import kotlin.uuid.Uuid
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.boot.runApplication
import org.springframework.web.bind.annotation.GetMapping
import org.springframework.web.bind.annotation.PathVariable
import org.springframework.web.bind.annotation.RestController

enum class Size { SMALL, LARGE }

data class Cart(val items: List<String>) : Serializable {
    val count by lazy { items.size }
}

data object Guest : Serializable

/** Java serialization reads this object as a second instance. */
object Duplicated : Serializable

object Admin : Serializable {
    private fun readResolve(): Any = Admin
}

@OptIn(kotlin.uuid.ExperimentalUuidApi::class)
val attributes = listOf(
    Cart(listOf("pen", "ink")),
    Cart(listOf("pen").drop(1)),
    emptySet<String>(),
    emptyMap<String, Int>(),
    buildList { add("pen") },
    buildList { addAll(1..5) }.subList(1, 3),
    buildSet { add("pen") },
    buildMap { put("pen", emptyList<Int>()) },
    mutableListOf("pen" to 2, Triple(1, 2L, "3")),
    Size.entries,
    Instant.fromEpochSeconds(1),
    Uuid.fromLongs(1, 2),
    Guest,
    Admin,
    Duplicated,
)

@SpringBootApplication(proxyBeanMethods = false)
@RestController
class Shop {
    @GetMapping("/set/{index}")
    fun set(@PathVariable index: Int, session: HttpSession) = session.setAttribute("value", attributes[index])

    @GetMapping("/has/{index}")
    fun has(@PathVariable index: Int, session: HttpSession) = session.getAttribute("value") == attributes[index]
}

fun sessions(port: String?) {
    val browser = HttpClient.newBuilder().cookieHandler(CookieManager()).build()
    fun get(path: String) = browser.send(HttpRequest.newBuilder(URI("http://127.0.0.1:$port$path")).build(), BodyHandlers.ofString())
    val lost = attributes.filterIndexed { index, _ -> get("/set/$index").statusCode() != 200 || get("/has/$index").body() != "true" }
    expect(listOf(Duplicated), lost)
}

fun expect(expected: Any?, seen: Any?) = check(expected == seen) { "expected $expected, but saw $seen" }

inline fun <reified E : Exception> expectFailure(text: String, call: () -> Any): String {
    val result = runCatching(call)
    val message = (result.exceptionOrNull() as? E)?.message.orEmpty()
    check(text in message) { "expected ${E::class.simpleName} about $text, but saw $result" }
    return message
}

fun main() {
    val context = runApplication<Shop>("--server.port=0", "--server.address=127.0.0.1", "--logging.level.root=error", "--spring.main.banner-mode=off")
    val dynamo = context.getBean(Dynamo::class.java)
    val failures = mapOf(
        "nested classes" to { nestedClasses(dynamo) },
        "sealed types" to { sealedTypes(dynamo) },
        "changed classes" to { changedClasses(dynamo) },
        "sessions" to { sessions(context.environment.getProperty("local.server.port")) },
    ).count { (name, part) ->
        val failure = runCatching(part).exceptionOrNull()
        println("Kotlin ${KotlinVersion.CURRENT}, $name: ${failure?.stackTraceToString() ?: "works"}")
        failure != null
    }
    exitProcess(failures)
}
