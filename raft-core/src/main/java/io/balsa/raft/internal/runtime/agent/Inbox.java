package io.balsa.raft.internal.runtime.agent;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A lock-free multi-producer FIFO queue that is drained as a whole. Its producers enforce the bound. */
public class Inbox<T> {

    private record Node<T>(T item, @Nullable Node<T> earlier, int count) {}

    private static final VarHandle LATEST = AtomicFields.of(MethodHandles.lookup(), "latest", Node.class);

    private volatile @Nullable Node<T> latest;

    public void put(T item) {
        Node<T> earlier;
        Node<T> node;
        do {
            earlier = latest;
            node = new Node<>(item, earlier, earlier == null ? 1 : earlier.count + 1);
        } while (!LATEST.compareAndSet(this, earlier, node));
    }

    public int size() {
        Node<T> node = latest;
        return node == null ? 0 : node.count;
    }

    public boolean isEmpty() {
        return latest == null;
    }

    /** Moves all items to the end of a queue. A single item needs no list. */
    public void drainTo(Queue<? super T> queue) {
        Node<T> node = detach();
        if (node == null) {
            return;
        }
        if (node.count == 1) {
            queue.add(node.item);
        } else {
            queue.addAll(inOrder(node));
        }
    }

    public List<T> takeAll() {
        Node<T> node = detach();
        if (node == null) {
            return List.of();
        }
        return node.count == 1 ? List.of(node.item) : inOrder(node);
    }

    @SuppressWarnings("unchecked") // the field's type
    private @Nullable Node<T> detach() {
        return latest == null ? null : (Node<T>) LATEST.getAndSet(this, (Node<T>) null);
    }

    private static <T> List<T> inOrder(Node<T> last) {
        List<T> items = new ArrayList<>(last.count);
        for (Node<T> node = last; node != null; node = node.earlier) {
            items.add(node.item);
        }
        Collections.reverse(items);
        return items;
    }
}
