// Delays, limits and drops the packets that leave a network namespace. It replaces `tc netem`, which many kernels lack.
//
//     badlink DEVICE DELAY_MILLIS LOSS_PERCENT
//
// Creates the tunnel DEVICE, prints a line, and forwards the packets that are routed into it to eth0 until standard input is closed.
// A line `HOST DELAY_MICROS KILOBITS LOSS_PERCENT` on standard input changes the link to the address that ends in HOST. A rate of 0 means
// no limit. The program confirms the change with a line; wait for that before you send the next one.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { HOSTS = 256, PACKETS_MAX = 8192, MTU = 1500 };
// A link with a rate drops the packets that would wait longer than this, as a router's buffer does.
static const long BACKLOG_NANOS_MAX = 100000000;

struct packet {
    struct packet *next;
    long due_nanos;
    ssize_t size;
    union {
        struct ip header;
        char bytes[MTU];
    };
};

static struct link {
    long delay_micros, kilobits, loss_percent;
    long busy_until_nanos;
    struct packet *first, *last;
} links[HOSTS];

static int queued;

static long now_nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000000 + now.tv_nsec;
}

static void confirm(void) {
    puts("ready");
    fflush(stdout);
}

static void change_link(void) {
    char line[128];
    unsigned char host;
    long delay_micros, kilobits, loss_percent;
    if (!fgets(line, sizeof line, stdin)) {
        exit(0);
    }
    if (sscanf(line, "%hhu %ld %ld %ld", &host, &delay_micros, &kilobits, &loss_percent) != 4) {
        errx(2, "expected HOST DELAY_MICROS KILOBITS LOSS_PERCENT, but got %s", line);
    }
    links[host].delay_micros = delay_micros;
    links[host].kilobits = kilobits;
    links[host].loss_percent = loss_percent;
    confirm();
}

static void receive(int tunnel) {
    struct packet *packet = calloc(1, sizeof *packet);
    if (!packet) {
        err(1, "cannot queue a packet");
    }
    packet->size = read(tunnel, packet->bytes, MTU);
    struct link *link = &links[ntohl(packet->header.ip_dst.s_addr) % HOSTS];
    long now = now_nanos();
    long start = link->busy_until_nanos > now ? link->busy_until_nanos : now;
    if (packet->size <= 0 || packet->header.ip_v != IPVERSION || rand() % 100 < link->loss_percent || start - now > BACKLOG_NANOS_MAX) {
        free(packet);
        return;
    }
    link->busy_until_nanos = start + (link->kilobits ? packet->size * 8000000 / link->kilobits : 0);
    packet->due_nanos = link->busy_until_nanos + link->delay_micros * 1000;
    *(link->first ? &link->last->next : &link->first) = packet;
    link->last = packet;
    queued++;
}

// Returns the time until the next packet is due, or -1 if none waits.
static long send_due(int out) {
    long now = now_nanos(), wait_nanos = -1;
    for (struct link *link = links; link < links + HOSTS; link++) {
        while (link->first && link->first->due_nanos <= now) {
            struct packet *due = link->first;
            struct sockaddr_in to = {.sin_family = AF_INET, .sin_addr = due->header.ip_dst};
            sendto(out, due->bytes, due->size, 0, (struct sockaddr *) &to, sizeof to);
            link->first = due->next;
            free(due);
            queued--;
        }
        if (link->first && (wait_nanos < 0 || link->first->due_nanos - now < wait_nanos)) {
            wait_nanos = link->first->due_nanos - now;
        }
    }
    return wait_nanos;
}

int main(int count, char **arguments) {
    if (count != 4) {
        errx(2, "usage: badlink DEVICE DELAY_MILLIS LOSS_PERCENT");
    }
    for (int host = 0; host < HOSTS; host++) {
        links[host] = (struct link) {.delay_micros = atol(arguments[2]) * 1000, .loss_percent = atol(arguments[3])};
    }
    struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    snprintf(device.ifr_name, IFNAMSIZ, "%s", arguments[1]);
    int tunnel = open("/dev/net/tun", O_RDWR);
    int out = socket(AF_INET, SOCK_RAW, IPPROTO_RAW);
    if (tunnel < 0 || ioctl(tunnel, TUNSETIFF, &device) < 0 || setsockopt(out, SOL_SOCKET, SO_BINDTODEVICE, "eth0", 4) < 0) {
        err(1, "cannot create a tunnel");
    }
    confirm();
    for (;;) {
        long wait_nanos = send_due(out);
        struct timespec wait = {wait_nanos / 1000000000, wait_nanos % 1000000000};
        struct pollfd events[] = {{STDIN_FILENO, POLLIN, 0}, {tunnel, queued < PACKETS_MAX ? POLLIN : 0, 0}};
        ppoll(events, 2, wait_nanos < 0 ? NULL : &wait, NULL);
        if (events[0].revents) {
            change_link();
        }
        if (events[1].revents & POLLIN) {
            receive(tunnel);
        }
    }
}
