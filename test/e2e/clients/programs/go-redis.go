// go-redis, as its README has it. What the environment says: see client-run.ts.
package main

import (
	"fmt"
	"os"
	"time"

	"gopkg.in/redis.v5"
)

func main() {
	address := os.Getenv("HOST") + ":" + os.Getenv("PORT")
	password := os.Getenv("PASSWORD")
	var client *redis.Client
	if os.Getenv("BY") == "sentinel" {
		client = redis.NewFailoverClient(&redis.FailoverOptions{
			MasterName:    os.Getenv("NAME"),
			SentinelAddrs: []string{address},
			Password:      password,
			ReadTimeout:   time.Second,
		})
	} else {
		client = redis.NewClient(&redis.Options{Addr: address, Password: password, ReadTimeout: time.Second})
	}
	for count := 1; ; count++ {
		for {
			err := client.RPush(os.Getenv("KEY"), count).Err()
			if err == nil {
				break
			}
			fmt.Println("no", count, err)
			time.Sleep(5 * time.Millisecond)
		}
		fmt.Println("ok", count)
		time.Sleep(5 * time.Millisecond)
	}
}
