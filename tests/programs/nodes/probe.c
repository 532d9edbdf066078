/* Answers init as n1, does with the operating system what its arguments say, and shows the outcome. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define IS(word) (strcmp(what, word) == 0)
#define MIB (1 << 20)

static const char *what;
static char text[MIB];

static long ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void *rest(void *unused) {
    sleep(300);
    return unused;
}

/* A timer that runs out after 2 s and then every 500 ms. */
static void timer(void) {
    struct itimerspec when = {{0, 500000000}, {2, 0}}, never = {0};
    struct itimerval old_when = {{0, 500000}, {2, 0}}, old_never = {0};
    int absolute = strstr(what, "absolute") != NULL, fd = -1;
    long start = ms(), at[3];
    uint64_t periods;
    timer_t id;
    sigset_t alarm;
    sigemptyset(&alarm), sigaddset(&alarm, SIGALRM), sigprocmask(SIG_BLOCK, &alarm, NULL);
    if (absolute) clock_gettime(CLOCK_REALTIME, &when.it_value), when.it_value.tv_sec += 2;
    if (IS("itimer")) setitimer(ITIMER_REAL, &old_when, NULL);
    else if (strstr(what, "posix")) timer_create(CLOCK_REALTIME, NULL, &id), timer_settime(id, absolute, &when, NULL);
    else timerfd_settime(fd = timerfd_create(CLOCK_REALTIME, 0), absolute, &when, NULL);
    struct pollfd ready = {fd, POLLIN};
    if (IS("timerfd-late")) {
        usleep(3700000), read(fd, &periods, 8);
        fprintf(stderr, "dslab: {\"value\": %d}\n", (int)periods);
        return;
    }
    for (int i = 0; i < 3; at[i++] = ms() - start) {
        if (IS("timerfd-poll")) poll(&ready, 1, -1);
        fd < 0 ? sigwaitinfo(&alarm, NULL) : read(fd, &periods, 8);
    }
    if (IS("itimer")) setitimer(ITIMER_REAL, &old_never, NULL);
    else fd < 0 ? timer_delete(id) : timerfd_settime(fd, 0, &never, NULL);
    int more = fd < 0 ? sigtimedwait(&alarm, NULL, &(struct timespec){2, 0}) > 0 : poll(&ready, 1, 2000);
    fprintf(stderr, "dslab: {\"at\": [%ld, %ld, %ld], \"after_stop\": %d}\n", at[0], at[1], at[2], more);
}

/* Takes one more of something, and says whether it got it. */
static int take(int i) {
    char name[16];
    pthread_t thread;
    timer_t id;
    sprintf(name, "f%d", i);
    if (IS("threads")) return !pthread_create(&thread, NULL, rest, NULL);
    if (IS("zombies")) return fork() ? !usleep(1) : (_exit(0), 0);
    if (IS("timers")) return !timer_create(CLOCK_MONOTONIC, NULL, &id);
    if (IS("timerfds")) return !timerfd_settime(timerfd_create(1, 0), 0, &(struct itimerspec){{0}, {99}}, NULL);
    if (IS("descriptors")) return dup(0) >= 0;
    if (IS("locks")) return !flock(creat("lock", 0600), LOCK_EX);
    if (IS("folders")) return !mkdir(name, 0700) && !chdir(name);
    if (IS("messages")) return puts("{\"dest\": \"n1\", \"body\": {}}") > 0;
    if (IS("memory")) return memset(malloc(MIB), 1, MIB) != NULL;
    if (IS("log")) return fwrite(text, MIB, 1, stderr) && !usleep(1000);
    int fd = creat(name, 0600);
    return write(fd, text, IS("disk") ? MIB : 1) > 0 && !fsync(fd) && !close(fd);
}

/* A grandchild that tries to get away. It holds a named pipe, by which the test sees whether it lives. */
static void leave(const char *pipe) {
    if (fork()) return;
    if (IS("setsid")) setsid();
    if (IS("setpgid")) setpgid(0, 0);
    if (!fork()) close(creat("left", 0600)), write(open(pipe, O_WRONLY), "!", 1), sleep(300);
    _exit(0);
}

int main(int count, char **words) {
    what = words[1];
    fgets(text, MIB, stdin);
    memset(text, 'x', MIB - 1), text[MIB - 1] = '\n';
    puts("{\"dest\": \"c0\", \"body\": {\"type\": \"init_ok\"}}"), fflush(stdout), usleep(1000);
    if (count == 2) timer();
    else if (words[2][0] == '/') leave(words[2]), usleep(1000);
    else {
        int got = 0;
        while (got < atoi(words[2]) && take(got)) got++;
        fflush(stdout), fprintf(stderr, "dslab: {\"value\": %d}\n", got);
    }
    for (volatile long i = 0; (count > 3 || IS("memory")) && i < 1e11; i++) {}       /* until it is killed */
    rest(NULL);
}
