// Copyright: (c) 2026, quorate.kubernetes contributors
// GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// The program of the lab's sandbox image. It keeps the namespaces of a pod open until the runtime stops it.

#include <signal.h>
#include <stddef.h>
#include <string.h>

int main(int count, char **arguments) {
    // Before an upgrade, kubeadm waits for a Job that runs the image with this option.
    if (count > 1 && strcmp(arguments[1], "-v") == 0) {
        return 0;
    }

    // In a pod with a shared PID namespace, orphans become children of this process. The kernel reaps them if SIGCHLD is ignored.
    signal(SIGCHLD, SIG_IGN);

    // PID 1 gets only the signals that it handles or blocks.
    sigset_t stop;
    sigemptyset(&stop);
    sigaddset(&stop, SIGTERM);
    sigaddset(&stop, SIGINT);
    sigprocmask(SIG_BLOCK, &stop, NULL);

    int received;
    return sigwait(&stop, &received);
}
