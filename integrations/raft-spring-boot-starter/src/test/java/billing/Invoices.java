package billing;

import io.balsa.raft.coordination.KeyValue;
import java.util.List;

/** Stands in for the business logic, and prints its calls for the test. */
final class Invoices {

    void onInstances(List<KeyValue> instances) {
        System.out.println(
                "instances " + instances.stream().map(KeyValue::value).toList());
    }

    void onFlags(List<KeyValue> flags) {
        System.out.println("flags " + flags.stream().map(KeyValue::value).toList());
    }

    void send(long token) {
        System.out.println("job " + token);
    }
}
