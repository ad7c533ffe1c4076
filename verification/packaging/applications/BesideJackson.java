import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;

/** An application that uses Jackson 2 and Balsa. */
public final class BesideJackson {

    public record Customer(@JsonProperty("given_name") String name) {}

    public static void main(String[] args) throws Exception {
        Service.main(args);
        Service.expect("{\"given_name\":\"Ann\"}", new ObjectMapper().writeValueAsString(new Customer("Ann")));
    }
}
