package io.balsa.raft.examples.kvstore.live;

/**
 * Broadcasts events to browsers.
 *
 * @deprecated use {@link io.balsa.raft.remote.live.LiveStream}
 */
@Deprecated
public final class LiveStream implements AutoCloseable {

    final io.balsa.raft.remote.live.LiveStream delegate = new io.balsa.raft.remote.live.LiveStream();

    public void show(String what, Object state) {
        delegate.show(what, state);
    }

    public void forget(String what) {
        delegate.forget(what);
    }

    public void tell(Object event) {
        delegate.tell(event);
    }

    public boolean isWatched() {
        return delegate.isWatched();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
