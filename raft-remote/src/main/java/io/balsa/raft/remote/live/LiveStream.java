package io.balsa.raft.remote.live;

import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.routing.PageResponses;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.json.JsonMapper;

/**
 * Broadcasts events to browsers. A new browser first receives the current state and recent events.
 *
 * <p>Thread-safe; only {@link #close} blocks, for about a second.
 */
public final class LiveStream implements AutoCloseable {

    private static final int RECENT_EVENTS = 80;

    private final JsonMapper mapper = new JsonMapper();
    private final Map<String, byte[]> states = new LinkedHashMap<>();
    private final Deque<byte[]> recentEvents = new ArrayDeque<>();
    private final Set<Browser> browsers = new LinkedHashSet<>();
    private boolean closed;

    /** Creates a stream without browsers. */
    public LiveStream() {}

    /**
     * Publishes a state.
     *
     * @param what the key; this state replaces the previous one with that key
     * @param state serialized to a JSON object by Jackson
     */
    public void show(String what, Object state) {
        byte[] json = mapper.writeValueAsBytes(state);
        synchronized (this) {
            states.put(what, json);
            browsers.forEach(browser -> browser.enqueue(json));
        }
    }

    /** Stops sending a state to new browsers. */
    public synchronized void forget(String what) {
        states.remove(what);
    }

    /** Publishes an event, serialized to a JSON object by Jackson. */
    public void tell(Object event) {
        byte[] json = mapper.writeValueAsBytes(event);
        synchronized (this) {
            recentEvents.addLast(json);
            if (recentEvents.size() > RECENT_EVENTS) {
                recentEvents.removeFirst();
            }
            browsers.forEach(browser -> browser.enqueue(json));
        }
    }

    /** Whether any browser is there. */
    public synchronized boolean isWatched() {
        return !browsers.isEmpty();
    }

    /** A response that lasts until its browser leaves. {@code onEnd} runs then, or at once if the browser is refused. */
    public Response open(Runnable onEnd) {
        Browser browser = new Browser(gone -> {
            leave(gone);
            onEnd.run();
        });
        if (!admit(browser)) {
            browser.close();
            return PageResponses.tooManyBrowsers();
        }
        return Response.stream("text/event-stream", -1, browser).with("Cache-Control", "no-store");
    }

    private synchronized boolean admit(Browser browser) {
        if (closed || browsers.size() >= PageResponses.MOST_BROWSERS) {
            return false;
        }
        states.values().forEach(browser::enqueue);
        recentEvents.forEach(browser::enqueue);
        return browsers.add(browser);
    }

    private synchronized void leave(Browser browser) {
        browsers.remove(browser);
    }

    /** Ends all responses. Browsers reconnect by themselves. */
    @Override
    public void close() {
        List<Browser> left;
        synchronized (this) {
            closed = true;
            left = List.copyOf(browsers);
        }
        left.forEach(Browser::end);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        left.forEach(browser -> browser.awaitEnd(deadline));
    }
}
