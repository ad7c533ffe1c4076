package io.balsa.raft.drills.kvstore;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.openqa.selenium.By;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeOptions;

/** A live page in a real browser. */
final class PageDriver implements AutoCloseable {

    /** The name, window width and colour theme of a screenshot. */
    record Look(String name, int width, String theme) {}

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100); // each poll costs the browser CPU time
    private static final Path PICTURES = Path.of("target", "live-page");
    private static final String HAS_SETTLED =
            "return !document.getAnimations().some((each) => each instanceof CSSTransition)";

    private final ChromeDriver browser;
    private String motion = "reduce"; // without a GPU, the animation takes most of a core

    /** Opens the page. */
    PageDriver(URI page) {
        ChromeOptions options = new ChromeOptions();
        options.setBinary(Objects.requireNonNull(System.getProperty("chromium"), "chromium"));
        options.addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--hide-scrollbars");
        if ("root".equals(System.getProperty("user.name"))) {
            options.addArguments("--no-sandbox"); // Chromium's sandbox does not start as root
        }
        browser = new ChromeDriver(options);
        show(new Look("", 1280, "light"));
        browser.get(page.toString());
    }

    /** Lets the page animate its messages. */
    void animate() {
        motion = "no-preference";
        show(new Look("", 1280, "light"));
    }

    List<WebElement> all(String selector) {
        return browser.findElements(By.cssSelector(selector));
    }

    /** Waits for an element that matches the selector, and returns it. */
    WebElement one(String selector) {
        return await(selector, () -> all(selector).stream().findFirst());
    }

    /** Waits until this many elements match the selector. */
    void awaitCount(String selector, int count) {
        Awaitility.await(count + " of " + selector)
                .pollInterval(POLL_INTERVAL)
                .until(() -> all(selector).size() == count);
    }

    /** Waits until the text of an element contains this. */
    void awaitText(String selector, String text) {
        await(
                text + " in " + selector,
                () -> all(selector).stream()
                        .filter(element -> element.getText().contains(text))
                        .findFirst());
    }

    /** Evaluates a JavaScript expression in the page. */
    String evaluate(String expression) {
        return String.valueOf(browser.executeScript("return " + expression));
    }

    /** From now on, records each state of the page in the array {@code states}, as "headline: role,role,role". */
    void recordStates() {
        browser.executeScript("""
                window.states = [];
                new MutationObserver(() => {
                  const roles = [...document.querySelectorAll(".server-row")].map((row) => row.dataset.role);
                  const state = `${document.getElementById("verdict").textContent}: ${roles}`;
                  if (state !== states.at(-1)) states.push(state);
                }).observe(document.body, { subtree: true, childList: true, attributes: true });
                """);
    }

    static String attribute(WebElement element, String name) {
        return Objects.requireNonNull(element.getDomAttribute(name), name);
    }

    void click(String selector) {
        one(selector).click();
    }

    /** Replaces the text in an input field. */
    void fill(String selector, String text) {
        WebElement field = one(selector);
        field.clear();
        field.sendKeys(text);
    }

    /** Polls until the supplier returns a value. Retries if the page changes during a poll. */
    <T> T await(String what, Supplier<Optional<T>> something) {
        return Awaitility.await(what)
                .pollInterval(POLL_INTERVAL)
                .ignoreExceptionsInstanceOf(WebDriverException.class)
                .until(something::get, Optional::isPresent)
                .orElseThrow();
    }

    /** Saves a screenshot of the whole page in the build directory. */
    void picture(Look look) throws IOException {
        show(look);
        Awaitility.await("the colours of " + look)
                .pollInterval(POLL_INTERVAL)
                .until(() -> Boolean.TRUE.equals(browser.executeScript(HAS_SETTLED)));
        Map<String, Object> picture = browser.executeCdpCommand(
                "Page.captureScreenshot", Map.of("format", "webp", "quality", 80, "captureBeyondViewport", true));
        Files.createDirectories(PICTURES);
        Files.write(
                PICTURES.resolve(look.name() + ".webp"),
                Base64.getDecoder().decode(String.valueOf(picture.get("data"))));
    }

    private void show(Look look) {
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", look.width(), "height", 900, "deviceScaleFactor", 1, "mobile", look.width() < 600));
        browser.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(
                                Map.of("name", "prefers-color-scheme", "value", look.theme()),
                                Map.of("name", "prefers-reduced-motion", "value", motion))));
    }

    @Override
    public void close() {
        browser.quit();
    }
}
