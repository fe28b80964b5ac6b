// Drives either Go client by the commands that ../driver.ts describes. The first argument is "remoting" or "sdk".
package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
)

type client interface {
	send(topic, kind, body string) error
	consume(topic, mode, expression string) error
	leave() error
}

// handle reports a delivery, and returns whether it succeeds.
func handle(topic, body, tag, keys, colour string, attempt int32) bool {
	fmt.Println(topic, body, tag, strings.TrimSpace(keys), colour)
	return body != "fail-always" && (body != "fail-once" || attempt > 1)
}

func run(c client, words []string) error {
	switch words[0] {
	case "send":
		return c.send(words[1], words[2], words[3])
	case "consume":
		return c.consume(words[1], words[2], words[3])
	default:
		return c.leave()
	}
}

func main() {
	constructors := map[string]func(address, user, password string) client{"remoting": newRemoting, "sdk": newSDK}
	c := constructors[os.Args[1]](os.Args[2], os.Args[3], os.Args[4])
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		if err := run(c, strings.Fields(input.Text())); err != nil {
			fmt.Println("result", err)
		} else {
			fmt.Println("result ok")
		}
	}
}
