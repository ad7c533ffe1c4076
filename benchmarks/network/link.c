// The emulated link: returns each TCP packet of the TUN device "link0" to it after half a round trip.
// Usage: link ROUND_TRIP_MS MBIT_PER_SECOND 3<>FILE. The file holds the table of ports, which Network.java shares.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <linux/virtio_net.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/queue.h>
#include <time.h>
#include <unistd.h>

enum { MILLISECOND = 1000000, SECOND = 1000 * MILLISECOND, MAX_QUEUE_NANOS = 150 * MILLISECOND, TABLE_FD = 3, PORTS = 1 << 16 };

struct packet {
    STAILQ_ENTRY(packet) next;
    int64_t due;
    ssize_t length;
    char bytes[];
};

// Each queue is in the order of delivery. TCP's windows bound them.
static STAILQ_HEAD(queue, packet) direct = STAILQ_HEAD_INITIALIZER(direct), bottleneck = STAILQ_HEAD_INITIALIZER(bottleneck);
static volatile int64_t *limited; // for each port, whether packets to it share the bottleneck
static int64_t delay_nanos, mbit_per_second, busy_until;
static int device;

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (int64_t) time.tv_sec * SECOND + time.tv_nsec;
}

static void enqueue(const char *bytes, ssize_t length) {
    struct iphdr ip;
    struct tcphdr tcp;
    const char *headers = bytes + sizeof(struct virtio_net_hdr);
    memcpy(&ip, headers, sizeof ip);
    if (ip.version != 4 || ip.protocol != IPPROTO_TCP) return;
    memcpy(&tcp, headers + 4 * ip.ihl, sizeof tcp);

    struct queue *queue = &direct;
    int64_t sent = now();
    if (limited[ntohs(tcp.dest)] && mbit_per_second > 0) {
        if (busy_until - sent > MAX_QUEUE_NANOS) return; // a router drops what its buffer cannot hold
        sent = busy_until = (busy_until > sent ? busy_until : sent) + ntohs(ip.tot_len) * 8000L / mbit_per_second;
        queue = &bottleneck;
    }

    struct packet *packet = malloc(sizeof *packet + length);
    if (!packet) err(1, "cannot queue a packet");
    packet->due = sent + delay_nanos;
    packet->length = length;
    memcpy(packet->bytes, bytes, length);
    STAILQ_INSERT_TAIL(queue, packet, next);
}

// Delivers the first packet if it is due. Returns when the queue next needs attention, or `latest` if that is earlier.
static int64_t deliver(struct queue *queue, int64_t latest) {
    struct packet *packet = STAILQ_FIRST(queue);
    if (!packet) return latest;
    int64_t due = packet->due;
    if (due <= now()) {
        if (write(device, packet->bytes, packet->length) < 0) err(1, "cannot deliver a packet");
        STAILQ_REMOVE_HEAD(queue, next);
        free(packet);
    }
    return due < latest ? due : latest;
}

int main(int count, char **arguments) {
    if (count != 3) errx(2, "expected ROUND_TRIP_MS MBIT_PER_SECOND");
    delay_nanos = atoll(arguments[1]) * MILLISECOND / 2;
    mbit_per_second = atoll(arguments[2]);
    prctl(PR_SET_NAME, "benchmark-link");
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    prctl(PR_SET_TIMERSLACK, 1);

    limited = mmap(NULL, PORTS * sizeof *limited, PROT_READ | PROT_WRITE, MAP_SHARED, TABLE_FD, 0);
    if (limited == MAP_FAILED || ftruncate(TABLE_FD, PORTS * sizeof *limited) < 0) err(1, "cannot map the table of ports");

    // With a network card's offloads, a packet holds up to 64 KiB, and the link takes less CPU time from the subjects.
    struct ifreq request = {.ifr_name = "link0", .ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
    device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (device < 0 || ioctl(device, TUNSETIFF, &request) < 0 || ioctl(device, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) < 0)
        err(1, "cannot open link0");

    for (;;) {
        static char bytes[sizeof(struct virtio_net_hdr) + IP_MAXPACKET];
        for (ssize_t length; (length = read(device, bytes, sizeof bytes)) > 0;) enqueue(bytes, length);
        int64_t wake = deliver(&direct, deliver(&bottleneck, now() + SECOND));
        int64_t wait = wake - now();
        if (wait > 0) ppoll(&(struct pollfd){.fd = device, .events = POLLIN}, 1, &(struct timespec){wait / SECOND, wait % SECOND}, NULL);
    }
}
