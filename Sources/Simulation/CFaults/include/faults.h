/// The source of the library that breaks disks and clocks of processes: `library.txt`.
const unsigned char *sunny_fault_library_start(void);
extern const unsigned long sunny_fault_library_size;

// Calls that glibc declares for GNU sources only, or with variable arguments. Each returns -1 and
// sets `errno` when it fails.

/// Moves the calling thread into a new network namespace.
int sunny_leave_network(void);
/// Moves the calling thread into the network namespace of a descriptor.
int sunny_enter_network(int descriptor);
/// Makes a TUN device in the thread's namespace; its descriptor reads and writes bare IP packets.
int sunny_open_tunnel(const char *name);
