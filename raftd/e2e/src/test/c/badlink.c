// Delays and drops the packets that leave a network namespace. It replaces `tc netem`, which many kernels lack.
//
//     badlink DEVICE DELAY_MILLIS LOSS_PERCENT
//
// Creates the tunnel DEVICE, prints a line, and forwards the packets that are routed into it to eth0 until standard input is closed.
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

enum { PACKETS_MAX = 8192, MTU = 1500 };

static struct packet {
    long due_millis;
    ssize_t size;
    union {
        struct ip header;
        char bytes[MTU];
    };
} queue[PACKETS_MAX];

static long now_millis(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int main(int count, char **arguments) {
    if (count != 4) {
        errx(2, "usage: badlink DEVICE DELAY_MILLIS LOSS_PERCENT");
    }
    int delay_millis = atoi(arguments[2]);
    int loss_percent = atoi(arguments[3]);
    struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    snprintf(device.ifr_name, IFNAMSIZ, "%s", arguments[1]);
    int tunnel = open("/dev/net/tun", O_RDWR);
    int out = socket(AF_INET, SOCK_RAW, IPPROTO_RAW);
    if (tunnel < 0 || ioctl(tunnel, TUNSETIFF, &device) < 0 || setsockopt(out, SOL_SOCKET, SO_BINDTODEVICE, "eth0", 4) < 0) {
        err(1, "cannot create a tunnel");
    }
    puts("ready");
    fflush(stdout);
    for (long first = 0, end = 0;;) {
        long now = now_millis();
        for (; first < end && queue[first % PACKETS_MAX].due_millis <= now; first++) {
            struct packet *due = &queue[first % PACKETS_MAX];
            struct sockaddr_in to = {.sin_family = AF_INET, .sin_addr = due->header.ip_dst};
            sendto(out, due->bytes, due->size, 0, (struct sockaddr *) &to, sizeof to);
        }
        struct pollfd events[] = {{STDIN_FILENO, POLLIN, 0}, {tunnel, end - first < PACKETS_MAX ? POLLIN : 0, 0}};
        poll(events, 2, first < end ? queue[first % PACKETS_MAX].due_millis - now : -1);
        if (events[0].revents) {
            return 0;
        }
        if (events[1].revents & POLLIN) {
            struct packet *next = &queue[end % PACKETS_MAX];
            next->size = read(tunnel, next->bytes, MTU);
            next->due_millis = now_millis() + delay_millis;
            if (next->size > 0 && next->header.ip_v == IPVERSION && rand() % 100 >= loss_percent) {
                end++;
            }
        }
    }
}
